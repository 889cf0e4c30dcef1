package io.rankmesh;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.annotation.InternalApi;
import akka.japi.function.Function;
import com.typesafe.config.Config;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.Attachment;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.CodeUpload;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.EventStream;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldCreator;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.launch.MeshNode;
import io.rankmesh.internal.launch.ProcHost;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.recorder.RecorderFeed;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.internal.service.ServiceClients;
import io.rankmesh.internal.settings.ConfigFiles;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The entry point to a mesh: creates, looks up, observes and stops worlds. Operational tasks, such
 * as draining a host or reading logs, are in {@link #admin}.
 *
 * <p>There are three ways to obtain a mesh, all with the same operations:
 *
 * <ul>
 *   <li>{@link #connect}, in the {@code main} method of a program.
 *   <li>{@link #get}, on a cluster node. The node's roles ({@link MeshRoles}) determine which parts
 *       of the mesh it runs; without these roles it is only a client.
 *   <li>{@link #attach}, from an ActorSystem outside the cluster.
 * </ul>
 *
 * <p>Thread-safe. Only {@link #connect} and {@link #close} block. Operations that need the control
 * plane fail with {@link MeshException} if it does not reply within {@code
 * mesh.client.control-plane-timeout}. Subscriptions, stops of worlds and waits for ranks tolerate
 * an unresponsive control plane for {@code mesh.tolerated-outage} instead, as the ranks themselves
 * do.
 *
 * <p>The dependent actions of this API's futures, and its listeners, run on threads of their own.
 * They may block.
 *
 * <p>No future outlives its ActorSystem. Each one that is open when the ActorSystem terminates, or
 * is requested afterwards, fails with a MeshException for which {@link
 * MeshException#isSystemTerminated} is true. Only {@link EventSubscription#whenTerminated}
 * completes normally.
 */
public final class Mesh implements Extension, AutoCloseable {
  private static final Id ID = new Id();

  private final ControlPlaneClient client;
  private final ServiceClients services;
  private final CompletableFuture<Done> ended;
  private final Runnable onClose;
  private final Optional<MeshNode> node;

  Mesh(ControlPlaneClient client, CompletableFuture<Done> ended, Runnable onClose) {
    this(client, ended, onClose, Optional.empty(), new ServiceClients(client));
  }

  private Mesh(
      ControlPlaneClient client,
      CompletableFuture<Done> ended,
      Runnable onClose,
      Optional<MeshNode> node,
      ServiceClients services) {
    this.services = services;
    this.node = node;
    this.client = client;
    this.ended = ended;
    this.onClose = onClose;
  }

  /**
   * Connects a program to the mesh that runs it. Blocks until the mesh replies.
   *
   * <p>The mesh is found through {@code mesh.discovery.source}, or else {@code
   * akka.cluster.seed-nodes}, unless {@code mesh run} provides it. Without either, for example when
   * the program is started by an IDE, this method starts a mesh in this JVM, with as many hosts as
   * its worlds need. Connections use mutual TLS with {@linkplain TlsKeys#ofUser the user's keys},
   * unless {@code mesh.tls} selects others.
   *
   * <pre>{@code
   * try (Mesh mesh = Mesh.connect()) {
   *   World world = mesh.createWorld(WorldSpec.named("hello").withShape("host=2,slot=2")).join();
   *   ...
   * }
   * }</pre>
   *
   * @return the mesh; close it before the program exits
   * @throws MeshException if no seed node replies within {@code mesh.client.attach-timeout}
   * @throws IllegalStateException if a rank calls it, and it would start a second mesh
   */
  public static Mesh connect() {
    return ProgramMesh.connect(ConfigFiles.application());
  }

  /**
   * Provides the mesh that {@link #connect} returns, in the JVM of {@code mesh run}.
   *
   * @hidden
   */
  @InternalApi
  public interface Provider {
    /**
     * Returns the mesh, and may block.
     *
     * @param attach attaches to a running mesh, given the complete configuration of a client
     */
    Mesh connect(java.util.function.Function<Config, Mesh> attach);
  }

  /**
   * Makes {@link #connect} use a provider.
   *
   * @hidden
   */
  @InternalApi
  public static void connectThrough(Provider provider) {
    ProgramMesh.use(provider);
  }

  /**
   * Lets the test kit use a control plane of its own, through an internal client.
   *
   * @hidden
   */
  @InternalApi
  public static Mesh wrap(Object controlPlaneClient) {
    ControlPlaneClient client = (ControlPlaneClient) controlPlaneClient;
    return new Mesh(client, client.pending(), () -> {});
  }

  /**
   * Returns the internal client behind all handles of a service, for the test kit.
   *
   * @hidden
   */
  @InternalApi
  public Object serviceClient(ServiceSpec<?> spec) {
    return services.of(services.declare(spec));
  }

  /**
   * Returns the same mesh, with an action to run when it is closed and its links are drained.
   *
   * @hidden
   */
  @InternalApi
  public Mesh onClose(Runnable action) {
    UnfinishedWork work = UnfinishedWork.get(system());
    return new Mesh(
        client,
        ended,
        () -> {
          if (!Background.fromAkka(system().getWhenTerminated()).isDone()) {
            Links.get(system()).drain().join();
          }
          work.warn();
          action.run();
          work.awaitHandlers();
        },
        node,
        services);
  }

  /**
   * Closes the connection that {@link #connect} opened, or stops the mesh that it started in this
   * JVM. Worlds on other nodes keep running. First waits for messages that are still being
   * transferred, at most for {@code mesh.link.delivery-timeout}, and finally up to 10 s for return
   * handlers and the listeners of owners. Has no effect on a mesh from {@link #get} or {@link
   * #attach}.
   */
  @Override
  public void close() {
    onClose.run();
  }

  /**
   * Returns the mesh of an ActorSystem. An application's node with the role {@code mesh-system} or
   * {@code mesh-host} has started it with the ActorSystem. On any other node, the first call starts
   * it.
   *
   * @param system its {@code akka.actor.provider} must be {@code cluster}
   * @throws IllegalArgumentException if a setting or role of the mesh is invalid; the message names
   *     it
   */
  public static Mesh get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Attaches an application from outside the mesh's cluster. The application does not become a
   * member: the cluster neither gossips with it nor waits for it.
   *
   * <p>The application's {@code akka.actor.provider} must be {@code remote}, or {@code cluster}
   * without having joined. Nodes and procs send replies to its {@code akka.remote.artery.canonical}
   * address, so they must be able to reach it. Any system name, roles and other settings will do.
   * An attached mesh does not need to be closed.
   *
   * <p>Akka's death watch works only within a cluster, but requests do not depend on it: the nodes
   * of the members report terminated actors, and the control plane reports lost procs.
   *
   * @param contacts addresses of any nodes of the mesh, such as {@code
   *     akka://mesh@127.0.0.1:25520}, or just {@code HOST:PORT} or {@code HOST} for a standalone
   *     mesh. All are contacted at once, and the first to reply is used. If that node is lost, the
   *     client fails over to another contact or control plane node, or reconnects when the node has
   *     restarted.
   * @return the mesh; fails with {@link MeshException} if no contact replies within {@code
   *     mesh.client.attach-timeout}, and with IllegalArgumentException if the provider is {@code
   *     local} or a contact is not an address
   */
  public static CompletableFuture<Mesh> attach(ActorSystem<?> system, List<String> contacts) {
    return attach(system, contacts, Optional.empty());
  }

  /**
   * Attaches like {@link #attach(ActorSystem, List)}, to the nodes that a source of addresses
   * lists. The client looks the source up again while no node responds.
   *
   * @param source {@code dns:NAME} for the addresses of a DNS name, {@code config:NAME} for a
   *     service under {@code akka.discovery.config.services}, or {@code kubernetes:SELECTOR} for
   *     the pods that match a label selector, which needs {@code akka-discovery-kubernetes-api} on
   *     the class path. Append {@code :PORT} if the source lists no ports and the port is not
   *     25520.
   * @return also fails with {@link MeshException} if the source lists no node or does not reply,
   *     and with IllegalArgumentException if it is malformed
   */
  public static CompletableFuture<Mesh> attach(ActorSystem<?> system, String source) {
    return Lifetime.get(system)
        .forCaller(() ->
            discover(system, source)
                .thenCompose(
                    found -> attach(system, found, Optional.of(AddressSource.parse(source)))));
  }

  private static CompletableFuture<Mesh> attach(
      ActorSystem<?> system, List<String> contacts, Optional<AddressSource> source) {
    List<String> nodes;
    try {
      nodes = Attachment.check(system, contacts);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    Duration timeout = ClientSettings.from(system.settings().config()).attachTimeout();
    return Lifetime.get(system)
        .forCaller(() ->
            Attachment.start(system, nodes, source, timeout)
                .thenApply(client -> new Mesh(client, client.pending(), () -> {})));
  }

  /**
   * Looks up the addresses of the control plane nodes of a mesh.
   *
   * @param source where they are listed, as for {@link #attach(ActorSystem, String)}
   * @return at least one address; fails with {@link MeshException} if there are none or the source
   *     does not reply, and with IllegalArgumentException if the source is malformed
   * @hidden
   */
  @InternalApi
  public static CompletableFuture<List<String>> discover(ActorSystem<?> system, String source) {
    try {
      return Lifetime.get(system).forCaller(() -> AddressSource.parse(source).addresses(system));
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Declares a service: a world with one actor on each rank, which runs as long as any node
   * declares it. Call this on every node when it starts, like {@code ShardedDaemonProcess.init}.
   *
   * <pre>{@code
   * ActorMesh<Command> index =
   *     Mesh.get(system).service(ServiceSpec.of("index", "part=6", Command.class, Part::create));
   * }</pre>
   *
   * <p>The ranks run in the JVMs of the nodes that have the role {@code mesh-host} and have made
   * this call. Any other caller only gets the handle. Ranks move when their node leaves or is lost,
   * and a member that fails or stops is restarted. Each start begins without state, apart from the
   * value of a {@link io.rankmesh.service.Preparation}.
   *
   * <p>Messages wait for a member that is starting, moving or restarting: an ask until its timeout,
   * and others for {@code mesh.link.delivery-timeout}. They then fail with {@link
   * io.rankmesh.actor.FailureCause.MemberUnavailable}. They fail at once, and an error is logged,
   * while the service runs with another shape.
   *
   * @param spec a further call with the same name keeps the behaviour and options of the first
   * @return the members, at once. The handle is valid as long as this node runs.
   * @throws IllegalArgumentException if this node has declared the name with another shape or
   *     message type, or only one of the declarations has replicas
   */
  public <M> ActorMesh<M> service(ServiceSpec<M> spec) {
    ServiceSpec<?> first = services.declare(spec);
    ServiceClient service = services.of(first);
    node.ifPresent(own ->
        own.declare(
            first.replicas().isPresent() ? first.withAdmission(service::whenRequired) : first));
    return handle(service, spec.messages());
  }

  /**
   * Returns the handle of a service that other nodes run, for a front end. This node runs none of
   * its members, and learns its shape and its replicas from the control plane.
   *
   * <pre>{@code
   * ActorMesh<Query> index = mesh.service("index", Query.class).join();
   * }</pre>
   *
   * <p>The handle behaves like one from {@link #service(ServiceSpec)}. If the service is created
   * again with another shape, messages through this handle fail; get a new one.
   *
   * @param messages type of the messages that the members accept; other messages are returned
   * @return the handle, at once if this node has declared the service. Waits for a service that has
   *     not started yet, and fails with {@link MeshException} after {@code
   *     mesh.client.create-world-timeout}.
   */
  public <M> CompletableFuture<ActorMesh<M>> service(String name, Class<M> messages) {
    WorldId id = new WorldId(name);
    return client.forCaller(
        () -> services.find(id, messages).thenApply(service -> handle(service, messages)));
  }

  private static <M> ActorMesh<M> handle(ServiceClient service, Class<M> messages) {
    return new WorldSlice(service.world(), Slice.all(service.layout().shape()))
        .actors(service.id().name(), messages);
  }

  /**
   * Declares a {@linkplain #service(ServiceSpec) service} from the arguments of {@link
   * ServiceSpec#of}.
   */
  public <M> ActorMesh<M> service(
      String name, String shape, Class<M> messages, Function<SpawnContext, Behavior<M>> behavior) {
    return service(ServiceSpec.of(name, shape, messages, behavior));
  }

  /**
   * Creates a world and completes when it is LIVE. A world that does not become LIVE is stopped. A
   * LIVE world runs until it is stopped, even if this application exits first (unless it has {@link
   * WorldSpec#withStopOnCreatorExit}).
   *
   * <p>Programs that count as ready once started may exit or fail before the other ranks have
   * started. The result then completes when every program has started, and {@link World#exits}
   * reports how each one exited.
   *
   * @return the world; fails with {@link MeshException} if the world is refused, loses a rank that
   *     is not restarted, or is not LIVE in time ({@link WorldSpec#withTimeout}). The message lists
   *     the affected ranks and the causes.
   */
  public CompletableFuture<World> createWorld(WorldSpec spec) {
    return client.forCaller(() ->
        shipCode(client.settings().applyTo(spec))
            .thenCompose(new WorldCreator(client)::create)
            .thenApply(this::world));
  }

  /**
   * Returns the world of this name, or creates it as {@link #createWorld} does. A program can thus
   * continue with the same world when it is started again. Concurrent callers get the same world.
   *
   * <p>Waits while the existing world is starting or recovering, with the timeouts of a creation. A
   * world that is being stopped is created again afterwards.
   *
   * <p>The world outlives this application, also under {@code mesh run --seed}: the settings {@code
   * stop-with-creator}, {@code labels} and {@code output-reader} of {@code mesh.client} do not
   * apply.
   *
   * @return the world; fails with {@link MeshException} if it can't be created, or if the existing
   *     one does not become LIVE or differs from the specification, which includes its shipped
   *     code. The existing world keeps running then.
   * @throws IllegalArgumentException if the specification has {@link
   *     WorldSpec#withStopOnCreatorExit}
   */
  public CompletableFuture<World> getOrCreateWorld(WorldSpec spec) {
    if (spec.stopsOnCreatorExit()) {
      throw new IllegalArgumentException(
          "world "
              + spec.id()
              + ": no other application can take over a world that stops with its creator; remove withStopOnCreatorExit(), or use createWorld");
    }
    return client.forCaller(() ->
        shipCode(client.settings().isOwnMesh() ? client.settings().applyTo(spec) : spec)
            .thenCompose(new WorldCreator(client)::getOrCreate)
            .thenApply(this::world));
  }

  private CompletableFuture<WorldSpec> shipCode(WorldSpec spec) {
    return CompletableFuture.completedFuture(spec)
        .thenApply(client.settings().debugging()::applyTo)
        .thenCompose(debugged -> CodeUpload.send(client, debugged));
  }

  /**
   * Requests a world and completes when the control plane has accepted the request, without waiting
   * for the world to become LIVE. A world that never becomes LIVE is not stopped. Use {@link
   * #events} or {@link #world} to observe its progress.
   *
   * @return fails with {@link MeshException} if the world is refused
   */
  public CompletableFuture<Done> requestWorld(WorldSpec spec) {
    return client.forCaller(() ->
        shipCode(client.settings().applyTo(spec)).thenCompose(new WorldCreator(client)::request));
  }

  /**
   * Looks up an existing world, whichever application created it. All of its procs must be alive:
   * the world is LIVE, or UNHEALTHY only because actors have failed. While it is UPDATING, this
   * waits for the ranks that are restarting, up to {@code mesh.client.create-world-timeout} plus
   * the grace period.
   *
   * @return the world; fails with {@link MeshException} if the world does not exist or a proc is
   *     not alive. The message lists the existing worlds, or the state of each missing rank.
   */
  public CompletableFuture<World> world(WorldId world) {
    return client.forCaller(() -> new WorldLookup(client).live(world).thenApply(this::world));
  }

  private World world(WorldWatch watch) {
    return new World(new WorldClient(watch));
  }

  /** Returns the current state of the matching worlds, as known to the control plane. */
  public CompletableFuture<SystemSnapshot> snapshot(SnapshotFilter filter) {
    return client.forCaller(() -> client.snapshot(filter));
  }

  /**
   * Subscribes to the events of the matching worlds, starting with their current state. Wait for
   * the result before starting an action whose events you need: earlier changes appear only as part
   * of the state.
   *
   * <pre>{@code
   * try (EventSubscription events = mesh.events(SnapshotFilter.all(), System.out::println).join()) {
   *   mesh.createWorld(spec).join();
   *   ...
   * }
   * }</pre>
   *
   * <p>The subscription is renewed every {@code mesh.client.advanced.subscription-renewal}. Each
   * event is delivered at most once, and events arrive in the order in which the control plane has
   * learned of them. A checkpoint can therefore follow the loss of its rank. After a takeover of
   * the control plane or a network failure, the changes since the last event are delivered as
   * events. These cover only the latest incarnation of each proc, and the end of each world that no
   * longer exists. The full state is delivered again only if the whole mesh was restarted.
   *
   * @param consumer called sequentially; if it blocks for longer than {@code
   *     mesh.system.subscription-timeout}, it misses events as in a network failure. If it throws,
   *     the subscription is cancelled.
   * @return the subscription, once the consumer has received the state; fails with {@link
   *     MeshException} if the state does not arrive, and with any exception that the consumer
   *     throws
   */
  public CompletableFuture<EventSubscription> events(
      SnapshotFilter filter, Consumer<WorldEvent> consumer) {
    CompletableFuture<Done> established = client.pending();
    CompletableFuture<Done> end = new CompletableFuture<>();
    end.whenComplete((done, failure) -> {
      established.completeExceptionally(
          failure != null
              ? failure
              : new MeshException("system: the mesh or this client has stopped"));
    });
    Consumer<WorldEvent> establishing =
        consumer.andThen(event -> established.complete(Done.getInstance()));
    return EventSubscription.whenEstablished(
        client.lifetime(),
        established,
        end,
        new EventStream(filter, establishing, end).start(client));
  }

  /**
   * Stops worlds like {@link #stop(WorldId...)}, but overrides their grace period.
   *
   * @param gracePeriod from 0 to 10 days; a stop that is in progress can only be shortened
   */
  public CompletableFuture<ShutdownReport> stop(List<WorldId> worlds, Duration gracePeriod) {
    return client.forCaller(() -> client.stop(named(worlds), Optional.of(gracePeriod)));
  }

  /**
   * Stops the worlds that have these names now: their actors, their procs, and the hosts that were
   * started for them. Each rank has the {@linkplain WorldSpec#withGracePeriod(Duration) grace
   * period} of its world.
   *
   * @return the outcome, once the worlds have stopped; omits unknown worlds
   */
  public CompletableFuture<ShutdownReport> stop(WorldId... worlds) {
    return client.forCaller(() -> client.stop(named(List.of(worlds)), Optional.empty()));
  }

  /**
   * Returns a filter that selects exactly these worlds. For an empty list, the filter names the
   * reserved world {@code system}, which matches nothing: a filter without names would select all
   * worlds.
   */
  private static SnapshotFilter named(List<WorldId> worlds) {
    return new SnapshotFilter(
        worlds.isEmpty() ? List.of(WorldId.SYSTEM) : worlds, Labels.none(), Labels.none());
  }

  /** Returns the operational API: output, restarts, drains and shutdown. */
  public MeshAdmin admin() {
    return new MeshAdmin(client);
  }

  /**
   * Completes when the control plane or host on this node has stopped on request.
   *
   * @return fails with {@link MeshException} if the ActorSystem terminates without such a request
   */
  public CompletableFuture<Done> whenTerminated() {
    return Callbacks.forCaller(ended.copy());
  }

  /**
   * Completes when this node can do its part in the mesh: a host can then take ranks, and a control
   * plane node has the mesh's state. While a cluster member is unreachable, this can complete on a
   * host that Akka reports only as weakly up. Completes at once outside a cluster.
   */
  public CompletableFuture<Done> whenUp() {
    return client.forCaller(() ->
        node.map(MeshNode::whenUp).orElse(CompletableFuture.completedFuture(Done.getInstance())));
  }

  /**
   * Returns whether this node should get traffic, and a rolling update may stop the next one. It
   * sends no message, so use it as the readiness check of any framework. Declare the node's
   * services before the first call.
   *
   * <p>A node becomes ready when it is {@linkplain #whenUp up}, and the members that the mesh has
   * planned for it serve. It then stays ready until it shuts down, whatever fails, because it can
   * still pass requests to all other members. A client outside the cluster is always ready.
   */
  public boolean isReady() {
    return node.map(MeshNode::isReady).orElse(true);
  }

  /**
   * Returns the ActorSystem through which this object uses the mesh, for example to run streams.
   * {@link #close} terminates a system that {@link #connect} has started.
   */
  public ActorSystem<?> system() {
    return client.system();
  }

  /** Returns the address of this ActorSystem, such as {@code akka://mesh@127.0.0.1:25520}. */
  public String address() {
    return client.system().address().toString();
  }

  static boolean hasCluster(ActorSystem<?> system) {
    return system.settings().config().getString("akka.actor.provider").equals("cluster");
  }

  private static final class Id extends ExtensionId<Mesh> {
    @Override
    public Mesh createExtension(ActorSystem<?> system) {
      Optional<String> host = ProcHost.of(system).filter(of -> !hasCluster(system));
      if (host.isPresent()) {
        ControlPlaneClient client = new ControlPlaneClient(system, host.get());
        return new Mesh(client, client.pending(), () -> {});
      }
      MeshNode node = MeshNode.get(system);
      ControlPlaneClient client = new ControlPlaneClient(system, node.controlPlane());
      CompletableFuture<Done> ended = client.pending();
      node.whenTerminated().thenAccept(ended::complete);
      if (node.isControlPlaneNode()) {
        RecorderFeed.start(client);
      }
      return new Mesh(client, ended, () -> {}, Optional.of(node), new ServiceClients(client));
    }
  }
}
