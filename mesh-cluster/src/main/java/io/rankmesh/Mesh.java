package io.rankmesh;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.MeshLinks;
import io.rankmesh.admin.ProcLog;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.internal.client.Attachment;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.CodeUpload;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.EventStream;
import io.rankmesh.internal.client.HostDrain;
import io.rankmesh.internal.client.RankRestart;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldCreation;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.internal.client.WorldResize;
import io.rankmesh.internal.diagnosis.EventJournal;
import io.rankmesh.internal.diagnosis.Inspector;
import io.rankmesh.internal.diagnosis.LogStream;
import io.rankmesh.internal.diagnosis.OutputLookup;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.launch.MeshNode;
import io.rankmesh.internal.launch.ProcHost;
import io.rankmesh.internal.membership.ManualDowning;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage.RestartRanks.Move;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Entry point to a mesh, for a node of its cluster and for an application outside the cluster.
 * Thread-safe. Only {@link #connect} blocks.
 *
 * <p>A cluster node calls {@link #get}. Its cluster roles determine which parts of the mesh it runs
 * ({@link io.rankmesh.MeshRoles}); a node without these roles only uses the mesh. An application
 * outside the cluster calls {@link #attach}. Both offer the same operations.
 *
 * <p>Operations that need the control plane fail with {@link MeshException} if it does not answer
 * within {@code mesh.client.control-plane-timeout}.
 */
public final class Mesh implements Extension, AutoCloseable {
  private static final Id ID = new Id();

  private final ControlPlaneClient client;
  private final CompletableFuture<Done> ended;
  private final Runnable onClose;

  private Mesh(ControlPlaneClient client, CompletableFuture<Done> ended, Runnable onClose) {
    this.client = client;
    this.ended = ended;
    this.onClose = onClose;
  }

  /**
   * Returns the mesh that runs this program, for its {@code main} method. Blocks until the mesh
   * answers.
   *
   * <p>The mesh is that of {@code akka.cluster.seed-nodes}, which {@code mesh run} sets. Without
   * seed nodes, for example when the program is started by an IDE, this method starts a mesh with
   * two hosts in this JVM. Connections use mutual TLS with {@linkplain TlsKeys#ofUser the user's
   * keys}, unless {@code mesh.tls} selects others.
   *
   * <pre>{@code
   * try (Mesh mesh = Mesh.connect()) {
   *   World world = mesh.createWorld(WorldSpec.named("hello").shape("host=2,slot=2")).join();
   *   ...
   * }
   * }</pre>
   *
   * @return the mesh; close it at the end of the program
   * @throws MeshException if no seed node answers within {@code mesh.client.attach-timeout}
   */
  public static Mesh connect() {
    return ProgramMesh.connect(ConfigFactory.defaultApplication());
  }

  /** Returns the same mesh, with an action to run when it is closed. */
  Mesh onClose(Runnable action) {
    return new Mesh(client, ended, action);
  }

  /**
   * Ends what {@link #connect} has started: the connection, or the mesh in this JVM. Worlds on
   * other nodes continue. Has no effect on a mesh from {@link #get} or {@link #attach}.
   */
  @Override
  public void close() {
    onClose.run();
  }

  /**
   * Returns the mesh of an ActorSystem. The first call starts the parts of the mesh that the roles
   * of this node require.
   *
   * @param system its {@code akka.actor.provider} must be {@code cluster}
   * @throws IllegalArgumentException if a setting or role of the mesh is invalid; the message names
   *     it
   */
  public static Mesh get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Attaches an application outside the cluster of the mesh. The application does not become a
   * member: the cluster neither gossips with it nor waits for it.
   *
   * <p>The {@code akka.actor.provider} of the application must be {@code remote}, or {@code
   * cluster} without having joined. Nodes and procs send replies to its {@code
   * akka.remote.artery.canonical} address, so they must be able to reach that address. Its name,
   * roles and other settings are free. An attached mesh holds no resources that must be closed.
   *
   * <p>Akka detects the termination of an actor only within one cluster. Questions do not depend on
   * that: the nodes of the members report actors that have ended, and the control plane reports
   * lost procs.
   *
   * @param contacts addresses of any nodes of the mesh, such as {@code
   *     akka://mesh@127.0.0.1:25520}. All are contacted at once, and the first that answers is
   *     used. If it is lost, the others are used, and the same one when it runs again.
   * @return the mesh; fails with {@link MeshException} if no contact answers within {@code
   *     mesh.client.attach-timeout}, and with IllegalArgumentException if the provider is {@code
   *     local} or a contact is not an address
   */
  public static CompletableFuture<Mesh> attach(ActorSystem<?> system, List<String> contacts) {
    try {
      Attachment.check(system, contacts);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    Duration timeout = ClientSettings.from(system.settings().config()).attachTimeout();
    return Attachment.start(system, List.copyOf(contacts), timeout)
        .thenApply(client -> new Mesh(client, client.pending(), () -> {}));
  }

  /**
   * Declares that unreachable nodes have stopped, so that the cluster removes them. Needs no
   * control plane. The caller must be sure that the nodes and their ranks have stopped; otherwise a
   * control plane or a rank may run twice.
   *
   * @param contacts surviving members, as for {@link #attach}; the first to respond downs the nodes
   * @param nodes addresses such as {@code 10.0.0.1:25520} or {@code akka://mesh@10.0.0.1:25520}
   * @return the other unreachable members; fails with {@link MeshException} if no contact responds,
   *     or, without downing any, if a node is unknown or reachable
   */
  public static CompletableFuture<List<String>> down(
      ActorSystem<?> system, List<String> contacts, List<String> nodes) {
    try {
      Attachment.check(system, contacts);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    Duration timeout = ClientSettings.from(system.settings().config()).attachTimeout();
    return ManualDowning.request(system, List.copyOf(contacts), List.copyOf(nodes), timeout);
  }

  /**
   * Looks up the control plane nodes of a mesh, as contacts for {@link #attach}.
   *
   * @param source where they are listed, as for {@link NodeConfig#discover}
   * @return at least one address; fails with {@link MeshException} if there are none or the source
   *     does not answer, and with IllegalArgumentException if the source has another form
   */
  public static CompletableFuture<List<String>> discover(ActorSystem<?> system, String source) {
    try {
      return AddressSource.parse(source).addresses(system);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Creates a world and completes when the world is LIVE. A world that does not become LIVE is
   * stopped. A LIVE world runs until it is stopped, even if this application ends earlier ({@link
   * WorldSpec#endWithCreator} changes that).
   *
   * <p>Programs that are ready at their start may end, and fail, before the others start. The
   * creation then completes when each program has started, and {@link World#exits} has the results.
   *
   * @return the world; fails with {@link MeshException} if the world is refused, loses a rank that
   *     is not restarted, or is not LIVE in time ({@link WorldSpec#within}). The message lists the
   *     ranks concerned and the reasons.
   */
  public CompletableFuture<World> createWorld(WorldSpec spec) {
    return this.<WorldSnapshot>create(
            spec, (ready, live) -> WorldCreation.create(client, ready, live))
        .thenApply(this::world);
  }

  /** Sends the code of a world, then starts the actor that completes the result. */
  private <T> CompletableFuture<T> create(
      WorldSpec spec,
      BiFunction<WorldSpec, CompletableFuture<T>, Behavior<WorldCreation.Command>> creation) {
    CompletableFuture<T> result = client.pending();
    CodeUpload.send(client, spec)
        .whenComplete(
            (ready, failure) -> {
              if (failure == null) {
                client.start(creation.apply(ready, result), "create");
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  /**
   * Requests a world and completes when the control plane has accepted the request, without waiting
   * for the world to become LIVE. A world that never becomes LIVE is not stopped. Use {@link
   * #events} or {@link #world} to observe its progress.
   *
   * @return fails with {@link MeshException} if the world is refused
   */
  public CompletableFuture<Done> requestWorld(WorldSpec spec) {
    return create(spec, (ready, accepted) -> WorldCreation.request(client, ready, accepted));
  }

  /**
   * Returns an existing world, whichever application created it. All its procs must be alive. The
   * world is then LIVE, or UNHEALTHY only because actors have failed.
   *
   * @return the world; fails with {@link MeshException} if the world does not exist or a proc is
   *     not alive. The message lists the existing worlds, or the state of each missing rank.
   */
  public CompletableFuture<World> world(WorldId world) {
    return new WorldLookup(client).live(world).thenApply(this::world);
  }

  private World world(WorldSnapshot snapshot) {
    return new World(new WorldClient(client, snapshot));
  }

  /** Returns the current state of the matching worlds, as known to the control plane. */
  public CompletableFuture<SystemSnapshot> snapshot(SnapshotFilter filter) {
    return client.snapshot(filter);
  }

  /**
   * Returns the state of the matching worlds, together with reports from their hosts and procs.
   * Hosts and procs that do not answer within {@code mesh.client.inspect-timeout} are omitted.
   */
  public CompletableFuture<Inspection> inspect(SnapshotFilter filter) {
    return new Inspector(client).inspect(filter);
  }

  /**
   * Inspects ranks of one world, as {@link #inspect(SnapshotFilter)} does. The result is empty if
   * the world does not exist.
   */
  public CompletableFuture<Inspection> inspect(SliceName where) {
    return new Inspector(client).inspect(where);
  }

  /**
   * Returns what ranks of a world are doing, so that one that holds up the others can be found: the
   * stacks of busy actors, the last messages of idle ones, and who has not answered a question.
   * Works while actors block.
   *
   * @return what the ranks are doing, the most suspicious first; fails with {@link MeshException}
   *     if the world or the ranks do not exist
   */
  public CompletableFuture<WorldStacks> stacks(SliceName where) {
    return new Inspector(client).stacks(where);
  }

  /**
   * Returns the state of the network links of all hosts and procs. Nodes that do not answer within
   * {@code mesh.client.inspect-timeout} are listed as silent.
   */
  public CompletableFuture<MeshLinks> links() {
    return new Inspector(client).links();
  }

  /**
   * Returns a handle to start, stop or inspect an actor by name. The actor need not be running.
   *
   * @param name name of the actor on each rank, {@code [A-Za-z_][A-Za-z0-9_-]*}
   * @param ranks ranks in the world; an empty list selects all ranks
   * @return the handle; fails with {@link MeshException} if the world or a rank does not exist
   */
  public CompletableFuture<NamedActor> actor(WorldId world, String name, List<Integer> ranks) {
    Ranks chosen = new Ranks(ranks);
    return new WorldLookup(client)
        .find(world)
        .thenApply(found -> new NamedActor(client, found, chosen.requireAllIn(found), name));
  }

  /** Returns such a handle for all ranks of a world, for one rank, or for the ranks of a slice. */
  public CompletableFuture<NamedActor> actor(SliceName where, String name) {
    return new WorldLookup(client)
        .find(where.world())
        .thenApply(found -> new NamedActor(client, found, Ranks.of(where, found), name));
  }

  /**
   * Returns access to the output of the newest process of a proc, which may have ended recently.
   *
   * @return the output; fails with {@link MeshException} if no known host has it. The message gives
   *     the reason.
   */
  public CompletableFuture<ProcOutput> output(ProcId proc) {
    return new OutputLookup(client, proc)
        .find()
        .thenApply(found -> new ProcOutput(client, found.proc(), found.node()));
  }

  /**
   * Passes the output of all processes of some ranks to the consumer: lines of stdout and stderr in
   * the order in which their host has read them, and {@link ProcLog.None} once for each proc
   * without an output of its own. The hosts are asked, not the ranks, and a slow host does not
   * delay the lines of the others.
   *
   * <p>The subscription ends when the available output has been delivered. With {@code follow}, it
   * includes ranks that start later or again, and ends after the end of the world.
   *
   * @param lastLines number of lines of each rank to begin with; 0 for all that the hosts have kept
   * @param consumer called with one part at a time, on a thread that it may block. An exception
   *     from the consumer ends the subscription.
   * @return the subscription, once it includes all lines that are printed from now on. The consumer
   *     may be called earlier. For a host that has not replied in time, {@code lastLines} counts
   *     from its first reply. The result, or later {@link EventSubscription#whenEnded}, fails with
   *     {@link MeshException} if the world or a rank does not exist, or if a host does not answer
   *     and its output is missing.
   */
  public CompletableFuture<EventSubscription> output(
      SliceName where, int lastLines, boolean follow, Consumer<ProcLog> consumer) {
    CompletableFuture<Done> established = client.pending();
    CompletableFuture<Done> end = client.pending();
    ActorRef<LogStream.Command> stream =
        client.start(
            LogStream.create(client, where, lastLines, follow, consumer, established, end),
            "output",
            DispatcherSelector.blocking());
    return EventSubscription.whenEstablished(
        established, end, () -> stream.tell(new LogStream.Close()));
  }

  /**
   * Returns access to the standard input of a program, such as that of rank 0 of a world whose
   * {@link io.rankmesh.admin.Environment.Exec} has an input.
   *
   * @return the input; fails with {@link MeshException} if the program has not been started
   */
  public CompletableFuture<ProcInput> input(ProcId proc) {
    return new OutputLookup(client, proc)
        .find()
        .thenApply(found -> new ProcInput(client, found.proc(), found.node()));
  }

  /**
   * Calls the consumer for each event of the matching worlds, starting with their current state.
   * Wait for the result before an action whose events you need: earlier changes are only part of
   * the state.
   *
   * <pre>{@code
   * try (EventSubscription events = mesh.events(SnapshotFilter.all(), System.out::println).join()) {
   *   mesh.createWorld(spec).join();
   *   ...
   * }
   * }</pre>
   *
   * <p>The subscription is a lease that is renewed every {@code mesh.client.subscription-renewal}.
   * Each event is delivered at most once, and events arrive in order. After the control plane has
   * moved to another node, the changes since the last event are delivered as events. They include
   * only the latest incarnation of each proc, and {@code Stopped} for each world that no longer
   * exists. The full state is delivered again only if the whole mesh was restarted.
   *
   * @param consumer called with one event at a time, on an actor's thread; must not block. An
   *     exception from the consumer ends the subscription.
   * @return the subscription, once the consumer has received the state; fails for the reasons of
   *     {@link EventSubscription#whenEnded}
   */
  public CompletableFuture<EventSubscription> events(
      SnapshotFilter filter, Consumer<WorldEvent> consumer) {
    CompletableFuture<Done> established = client.pending();
    CompletableFuture<Done> end = new CompletableFuture<>();
    end.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            established.completeExceptionally(failure);
          }
        });
    ActorRef<EventStream.Command> stream =
        client.events(
            filter, consumer.andThen(event -> established.complete(Done.getInstance())), end);
    return EventSubscription.whenEstablished(
        established, end, () -> stream.tell(new EventStream.Close()));
  }

  /**
   * Restarts ranks of a world, also those that have ended. Actors stop first, as when the host
   * ends. A restart on request counts against no restart limit and never evicts the world. A world
   * that restarts jointly ({@link WorldSpec#restartAll}) restarts all ranks.
   *
   * @return the new procs, once all have joined; fails with {@link MeshException} if the world or a
   *     rank does not exist, a rank has not started yet, the world ends, or nothing has changed for
   *     {@code mesh.client.create-world-timeout}
   */
  public CompletableFuture<List<ProcInfo>> restart(SliceName ranks) {
    return RankRestart.start(client, ranks, Optional.empty());
  }

  /**
   * Moves ranks to other hosts. They are {@linkplain #restart restarted} there. Later restarts also
   * use the new hosts.
   *
   * @param node address of the new host; empty if any other host will do
   * @return the new procs, once all have joined; fails with {@link MeshException} for the reasons
   *     of {@link #restart}, and if no other host has room. A host has room for as many ranks of a
   *     world as {@link WorldSpec#procsPerHost}.
   */
  public CompletableFuture<List<ProcInfo>> move(SliceName ranks, Optional<String> node) {
    return RankRestart.start(client, ranks, Optional.of(new Move(node)));
  }

  /**
   * Changes the size of a world, as {@link World#resize} does.
   *
   * @return the world with its new shape
   */
  public CompletableFuture<World> resize(WorldId world, String dimension, int size) {
    return WorldResize.start(client, world, dimension, size).thenApply(this::world);
  }

  /**
   * Drains a host: it gets no new ranks, its ranks move to other hosts, then it ends.
   *
   * <p>The control plane continues the drain even if this application ends or the result fails with
   * a timeout. {@link #cancelDrain} ends it.
   *
   * @param node address of the host, such as {@code akka://mesh@10.0.0.1:25520} or {@code
   *     10.0.0.1:25520}
   * @return completes when the host has ended; fails with {@link MeshException} if a rank can't
   *     move because no other host has room or its world restarts no ranks. The message lists these
   *     ranks. Also fails if nothing has changed for {@code mesh.client.create-world-timeout}.
   */
  public CompletableFuture<Done> drain(String node) {
    return HostDrain.start(client, node, false);
  }

  /** Drains a host as {@link #drain} does, but stops the ranks that can't move. */
  public CompletableFuture<Done> forceDrain(String node) {
    return HostDrain.start(client, node, true);
  }

  /**
   * Cancels the drain of a host, which gets ranks again. Ranks that have moved stay where they are.
   *
   * @return fails with {@link MeshException} if the host does not exist or already ends
   */
  public CompletableFuture<Done> cancelDrain(String node) {
    return HostDrain.cancel(client, node);
  }

  /**
   * Stops worlds: their actors, their procs, and the hosts that were started for them.
   *
   * @param procTimeout time for the actors of each proc to stop, at most 10 days; actors that take
   *     longer are aborted
   * @return the outcome, once the worlds have ended; omits worlds that are unknown or already
   *     stopping
   */
  public CompletableFuture<ShutdownReport> stop(List<WorldId> worlds, Duration procTimeout) {
    return client.stop(new StopScope.Worlds(worlds), procTimeout);
  }

  /** Stops worlds. Their actors have {@code mesh.client.stop-timeout} to stop. */
  public CompletableFuture<ShutdownReport> stop(WorldId... worlds) {
    return client.stop(new StopScope.Worlds(List.of(worlds)));
  }

  /**
   * Stops every world, every host and the control plane.
   *
   * @return the outcome, once all have ended
   */
  public CompletableFuture<ShutdownReport> shutdown() {
    return client.stop(new StopScope.Everything());
  }

  /**
   * Completes when the control plane or host on this node has ended after a request to stop.
   *
   * @return fails with {@link MeshException} if the ActorSystem terminates without such a request
   */
  public CompletableFuture<Done> whenEnded() {
    return ended.copy();
  }

  /** Returns the address of this ActorSystem, such as {@code akka://mesh@127.0.0.1:25520}. */
  public String address() {
    return client.system().address().toString();
  }

  private static final class Id extends ExtensionId<Mesh> {
    private static boolean isMember(ActorSystem<?> system) {
      return system.settings().config().getString("akka.actor.provider").equals("cluster");
    }

    @Override
    public Mesh createExtension(ActorSystem<?> system) {
      Optional<String> host = ProcHost.of(system).filter(of -> !isMember(system));
      if (host.isPresent()) {
        ControlPlaneClient client =
            new ControlPlaneClient(system, MeshNode.receptionist(system, host.get()));
        return new Mesh(client, client.pending(), () -> {});
      }
      MeshNode node = MeshNode.get(system);
      ControlPlaneClient client = new ControlPlaneClient(system, node.controlPlane());
      CompletableFuture<Done> ended = client.pending();
      node.whenEnded().thenAccept(ended::complete);
      if (node.isControlPlaneNode()) {
        EventJournal.start(client);
      }
      return new Mesh(client, ended, () -> {});
    }
  }
}
