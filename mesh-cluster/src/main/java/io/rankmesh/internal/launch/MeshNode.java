package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.MemberUp;
import akka.cluster.ClusterEvent.MemberWeaklyUp;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.MeshRoles;
import io.rankmesh.MeshSetup;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.agent.HostAgent;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.discovery.LocalhostSeeds;
import io.rankmesh.internal.discovery.RivalClusters;
import io.rankmesh.internal.discovery.SeedGuard;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.host.FailureDetection;
import io.rankmesh.internal.host.HostSettings;
import io.rankmesh.internal.host.HostSetup;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.ContactList;
import io.rankmesh.internal.membership.DowningCheck;
import io.rankmesh.internal.membership.ManualDowning;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.membership.NodeRevisions;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.service.PreparedLeave;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.UnknownSettings;
import io.rankmesh.internal.settings.UnsupportedSettings;
import io.rankmesh.internal.store.StoreSettings;
import io.rankmesh.internal.subprocess.pipes.OutputSink;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster node as part of the mesh. Starts the components that the node's roles require. */
public final class MeshNode implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(MeshNode.class);

  private static final Id ID = new Id();
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

  private final ActorSystem<?> system;
  private final ActorTypes actorTypes;
  private final Member self;
  private final Optional<ControlPlaneNode> controlPlaneNode;
  private final ActorRef<SystemMessage> controlPlane;
  private final CompletableFuture<Done> terminated = new CompletableFuture<>();
  private final CompletableFuture<Done> admitted = new CompletableFuture<>();
  private final CompletableFuture<Done> seedsCleared;
  private final Future<Done> gaveWay;
  private final Optional<ActorRef<HostMessage>> host;
  private final CompletableFuture<Done> hostStopped = new CompletableFuture<>();
  private final PreparedLeave leave;

  /** For each declared service, completes when it no longer keeps this node from becoming ready. */
  private final Map<WorldId, CompletableFuture<Done>> services = new HashMap<>();

  private boolean hasBeenReady;

  private MeshNode(ActorSystem<?> system) {
    UnsupportedSettings.check(system.settings().config());
    this.system = system;
    LocalhostSeeds.join(system);
    // Start the guard first, because Akka's timeout for the seed nodes is already running.
    this.seedsCleared = SeedGuard.start(system, () -> ping(system));
    this.actorTypes = actorTypes(system);
    this.self = Cluster.get(system).selfMember();
    requireCanonical(self.address().getHost().orElseThrow());
    CodeSettings cached = CodeSettings.from(system.settings().config());
    Optional<Path> store = store(system, self);
    Optional<CodeSettings> stored = store.map(it -> cached.withCache(StoreSettings.code(it)));
    ActorRef<CodeAgent.Command> codeAgent =
        startCodeAgent(system, stored.orElse(cached), NodeActors.CODE_AGENT);
    this.controlPlaneNode =
        self.hasRole(MeshRoles.SYSTEM)
            ? Optional.of(new ControlPlaneNode(system, codeAgent, seedsCleared))
            : Optional.empty();
    controlPlaneNode.ifPresent(node -> node.whenTerminated().thenAccept(terminated::complete));
    store.ifPresent(
        it -> FormerClusterWriter.start(system, FormerClusterFile.in(it), whenCaughtUp()));
    Behavior<SystemMessage> whenElected =
        controlPlaneNode.map(ControlPlaneNode::whenElected).orElseGet(Behaviors::empty);
    this.controlPlane = ControlPlaneNode.find(system, whenElected);
    this.leave =
        new PreparedLeave(system, controlPlane, hostStopped, NodeTermination.phaseTimeout(system));
    DowningCheck.warn(system);
    if (!self.hasRole(MeshRoles.PROC)) { // a proc's host has already logged these warnings
      UnknownSettings.warn(system);
    }
    if (self.hasRole(MeshRoles.SYSTEM) || self.hasRole(MeshRoles.HOST)) {
      Leases.get(system);
      MeshProps.blockingExecutor(system)
          .execute(() -> {
            warnIfExposed(system);
            warnIfHidden(system);
          });
    }
    LOG.info("node {} runs {}", self.address(), MeshVersion.of(system.settings().config()));
    MeshVersion.publish(system);
    NodeRevisions.start(system);
    ManualDowning.start(system);
    ContactList.start(system);
    this.gaveWay = RivalClusters.start(system, whenUp());
    system.systemActorOf(
        Receptionist.create(controlPlane), NodeActors.RECEPTIONIST, MeshProps.AGENT);
    system.systemActorOf(memberListener(), "mesh-member-listener", MeshProps.AGENT);
    if (self.hasRole(MeshRoles.HOST)) {
      ExitWatch.startForHost(system);
      // The host gets a separate CodeAgent, because programs run in its directory and must not fill
      // the store's disk.
      var own = stored.isEmpty() ? codeAgent : startCodeAgent(system, cached, "mesh-host-code");
      this.host = Optional.of(startHost(own));
    } else {
      this.host = Optional.empty();
    }
  }

  /**
   * Returns the node of {@code system}. The first call makes it part of the mesh, according to its
   * cluster roles.
   *
   * @throws IllegalArgumentException if a setting or role is invalid; the message names it
   */
  public static MeshNode get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Throws unless a host name is in the canonical form of {@link Addresses}. Akka drops messages
   * that spell their recipient's address differently.
   */
  private static void requireCanonical(String host) {
    if (!host.equals(Addresses.host(host))) {
      throw new IllegalArgumentException(
          "akka.remote.artery.canonical.hostname: procs and clients can't reach this node as %s; write \"%s\", also in the seed nodes"
              .formatted(host, Addresses.host(host)));
    }
  }

  private static void warnIfHidden(ActorSystem<?> system) {
    String host = Addresses.listensOn(system.settings().config());
    Addresses.resolve(host)
        .filter(ip -> ip.isLoopbackAddress() && !Addresses.isOfEveryMachine(host))
        .ifPresent(ip ->
            LOG.warn(
                "other machines can't reach this node, because its name {} resolves to the"
                    + " loopback address {} here (see /etc/hosts); give its IP address with"
                    + " --bind or akka.remote.artery.canonical.hostname",
                host,
                ip.getHostAddress()));
  }

  private static void warnIfExposed(ActorSystem<?> system) {
    CodeSettings.exposure(system.settings().config())
        .ifPresent(listens ->
            LOG.warn(
                "this node {}: everyone who can connect to it controls the"
                    + " mesh. Use mutual TLS, which `mesh` does unless it is turned off",
                listens));
  }

  /** Returns the actor types on the class path, and those of the program. */
  static ActorTypes actorTypes(ActorSystem<?> system) {
    ActorTypes found =
        ActorTypes.load(
            ((ExtendedActorSystem) system.classicSystem()).dynamicAccess().classLoader());
    return system
        .settings()
        .setup()
        .get(MeshSetup.class)
        .map(byHand -> found.with(byHand.actorTypes()))
        .orElse(found);
  }

  /** Returns the directory in which a control plane node persists its state. */
  private static Optional<Path> store(ActorSystem<?> system, Member self) {
    return StoreSettings.from(system.settings().config())
        .directory()
        .filter(any -> self.hasRole(MeshRoles.SYSTEM));
  }

  private static ActorRef<CodeAgent.Command> startCodeAgent(
      ActorSystem<?> system, CodeSettings settings, String name) {
    return system.systemActorOf(
        CodeAgent.create(settings, WallClock::now, () -> codeKeepers(system)),
        name,
        MeshProps.BLOCKING);
  }

  /** Returns the paths of the CodeAgents on the control plane's nodes that are up and reachable. */
  private static List<String> codeKeepers(ActorSystem<?> system) {
    return ClusterState.reachable(Cluster.get(system).state(), MeshRoles.SYSTEM)
        .map(node -> NodeActors.codeAgent(system, node.address()).path())
        .toList();
  }

  /** Notifies this node's links of removed nodes, and notes when this node is admitted. */
  private Behavior<MemberEvent> memberListener() {
    return Behaviors.setup(context -> {
      Links links = Links.get(system);
      Cluster.get(system)
          .subscriptions()
          .tell(Subscribe.create(context.getSelf(), MemberEvent.class));
      return Behaviors.receiveMessage(event -> onMember(event, links));
    });
  }

  private Behavior<MemberEvent> onMember(MemberEvent event, Links links) {
    long uid = event.member().uniqueAddress().longUid();
    if (event instanceof MemberRemoved) {
      links.removed(uid);
    } else if (uid == uid() && event instanceof MemberUp) {
      admitted.complete(Done.getInstance());
    } else if (uid == uid() && event instanceof MemberWeaklyUp && self.hasRole(MeshRoles.HOST)) {
      Leases.get(system).whenHeld().thenAccept(admitted::complete);
    }
    return Behaviors.same();
  }

  private static CompletableFuture<SystemSnapshot> ping(ActorSystem<?> system) {
    return NodeActors.receptionist(system, system.address().toString())
        .ask(
            replyTo -> new SystemMessage.Snapshot(SnapshotFilter.world(WorldId.SYSTEM), replyTo),
            PING_TIMEOUT);
  }

  /** Returns the control plane, on whichever node it runs. Messages wait until it is found. */
  public ActorRef<SystemMessage> controlPlane() {
    return controlPlane;
  }

  /** Completes when the control plane has asked the components on this node to shut down. */
  public CompletableFuture<Done> whenTerminated() {
    return terminated;
  }

  /** Returns whether this node has role {@code mesh-system}. */
  public boolean isControlPlaneNode() {
    return self.hasRole(MeshRoles.SYSTEM);
  }

  /** Completes when a control plane node has received the mesh's state; at once on other nodes. */
  public CompletableFuture<Done> whenCaughtUp() {
    return controlPlaneNode
        .map(node -> node.members().whenCaughtUp().toCompletableFuture())
        .orElseGet(() -> CompletableFuture.completedFuture(Done.getInstance()));
  }

  /**
   * Completes when this node can do its work. A control plane node then has the mesh's state. A
   * host is up, or it is weakly up and has a lease, which shows that its cluster has a control
   * plane.
   */
  public CompletableFuture<Done> whenUp() {
    return admitted.thenCompose(member -> seedsCleared).thenCompose(cleared -> whenCaughtUp());
  }

  /** Returns the address of this node, {@code akka://mesh@127.0.0.1:25520}. */
  public String address() {
    return self.address().toString();
  }

  /** Lets this node run ranks of a service, if it is a host. */
  public synchronized void declare(ServiceSpec<?> service) {
    if (host.isPresent() && !services.containsKey(service.id())) {
      leave.add(service);
      services.put(service.id(), HostAgent.declare(host.get(), service));
    }
  }

  /**
   * Returns whether this node has been up with all its services ready, and is not shutting down.
   */
  public synchronized boolean isReady() {
    hasBeenReady =
        hasBeenReady
            || (isDone(admitted)
                && isDone(seedsCleared)
                && isDone(whenCaughtUp())
                && services.values().stream().allMatch(MeshNode::isDone));
    return hasBeenReady
        && !gaveWay.isDone()
        && CoordinatedShutdown.get(system).getShutdownReason().isEmpty()
        && !Lifetime.get(system).isEnding();
  }

  private static boolean isDone(CompletableFuture<Done> step) {
    return step.isDone() && !step.isCompletedExceptionally();
  }

  private ActorRef<HostMessage> startHost(ActorRef<CodeAgent.Command> codeAgent) {
    HostSetup setup =
        new HostSetup(
            address(),
            new Incarnation(WallClock.now().toEpochMilli(), uid()),
            MeshRoles.dedicated(self.getRoles()),
            ProcessHandle.current().pid(),
            actorTypes,
            ProcMain.class.getName(),
            controlPlane,
            codeAgent,
            OutputSink.standard(),
            HostSettings.from(system.settings().config()),
            FailureDetection.from(system.settings().config()),
            Leases.get(system),
            ProcSettings.from(system.settings().config()),
            AwakeClock::instant,
            this::onHostStopped);
    return system.systemActorOf(HostAgent.create(setup), NodeActors.HOST_AGENT, MeshProps.AGENT);
  }

  /**
   * Terminates this node after its host has stopped. If the whole mesh is stopping, a control plane
   * node stays to store and report the outcome.
   */
  private void onHostStopped(Extent extent) {
    hostStopped.complete(Done.getInstance());
    if (extent == Extent.HOST || controlPlaneNode.isEmpty()) {
      terminated.complete(Done.getInstance());
    }
  }

  private long uid() {
    return self.uniqueAddress().longUid();
  }

  private static final class Id extends ExtensionId<MeshNode> {
    @Override
    public MeshNode createExtension(ActorSystem<?> system) {
      return new MeshNode(system);
    }
  }
}
