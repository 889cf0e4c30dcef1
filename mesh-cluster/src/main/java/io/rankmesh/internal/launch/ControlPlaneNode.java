package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.Props;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.singleton.ClusterSingletonManager;
import akka.cluster.singleton.ClusterSingletonManagerSettings;
import akka.cluster.singleton.ClusterSingletonProxy;
import akka.cluster.singleton.ClusterSingletonProxySettings;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.controlplane.ControlPlaneSetup;
import io.rankmesh.internal.controlplane.SystemSettings;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.downing.MeshStopped;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.membership.ClusterMembership;
import io.rankmesh.internal.membership.ControlPlaneQuorum;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.store.DistributedWorldStore;
import io.rankmesh.internal.store.StoreSettings;
import io.rankmesh.internal.store.WorldCode;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.system.SystemActor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.FiniteDuration;

/**
 * A node with role {@code mesh-system}. Stores the state that a control plane leaves to its
 * successor, runs the control plane when elected, and terminates when the system stops.
 */
final class ControlPlaneNode implements DistributedWorldStore.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlaneNode.class);
  private static final String SINGLETON = "mesh-system";
  private static final String MANAGER = "singletonManager" + SINGLETON;

  /** How many messages a node buffers while it looks for the control plane; Akka's maximum. */
  private static final int PROXY_BUFFER_SIZE = 10_000;

  /**
   * The longest removal margin of the singleton. Akka applies its margin even to a node that has
   * left in order, which stalls the next hand-over of a quick rolling update. A takeover therefore
   * waits for the resolver's margin itself, and only after a node was downed.
   */
  private static final FiniteDuration SINGLETON_MARGIN = FiniteDuration.create(1, TimeUnit.SECONDS);

  private static final Duration SUCCESSOR_CHECK = Duration.ofMillis(100);

  private final ActorSystem<?> system;
  private final Future<?> seedsCleared;
  private final Optional<StoreGuard> guard;
  private final WorldCode code;
  private final DistributedWorldStore store;
  private final ControlPlaneQuorum quorum;

  /**
   * Whether this node is announcing the end of the mesh. It terminates when a quorum has stored
   * that.
   */
  private final AtomicBoolean isStoppingMesh = new AtomicBoolean();

  private final CompletableFuture<Done> terminated = new CompletableFuture<>();

  /**
   * Starts the node's store.
   *
   * @param seedsCleared completes when no seed node keeps this cluster from creating a mesh
   */
  ControlPlaneNode(
      ActorSystem<?> system, ActorRef<CodeAgent.Command> codeAgent, Future<?> seedsCleared) {
    this.system = system;
    this.seedsCleared = seedsCleared;
    StoreSettings settings = StoreSettings.from(system.settings().config());
    this.quorum = new ControlPlaneQuorum(system, settings.warningInterval());
    Leases.get(system).serveAfter(quorum.whenCaughtUp());
    this.code = new WorldCode(codeAgent);
    this.guard = StoreGuard.ofStandalone(system, settings, this::onRefused);
    this.store = new DistributedWorldStore(system, settings, quorum, this);
  }

  ControlPlaneQuorum members() {
    return quorum;
  }

  /**
   * Returns a reference to the control plane on any node of the cluster. Works on nodes of any
   * role.
   *
   * @param whenElected behavior of the control plane if it runs on this node
   */
  static ActorRef<SystemMessage> find(ActorSystem<?> system, Behavior<SystemMessage> whenElected) {
    // Only the classic API can choose the mailboxes of the manager and the proxy.
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    if (Cluster.get(system).selfMember().hasRole(MeshRoles.SYSTEM)) {
      FiniteDuration margin = Cluster.get(system).downingProvider().downRemovalMargin();
      Props manager =
          ClusterSingletonManager.props(
              Adapter.props(() -> whenElected, MeshProps.AGENT),
              PoisonPill.getInstance(),
              ClusterSingletonManagerSettings.create(classic)
                  .withRemovalMargin(margin.min(SINGLETON_MARGIN))
                  .withSingletonName(SINGLETON)
                  .withRole(MeshRoles.SYSTEM));
      akka.actor.ActorRef started =
          classic.systemActorOf(manager.withMailbox(MeshProps.MAILBOX), MANAGER);
      CoordinatedShutdown.get(system)
          .addTask(
              CoordinatedShutdown.PhaseClusterExiting(),
              "mesh-system-without-successor",
              () -> {
                stopIfNoNodeStays(classic, started);
                return CompletableFuture.completedFuture(Done.getInstance());
              });
    }
    Props proxy =
        ClusterSingletonProxy.props(
            "/system/" + MANAGER,
            ClusterSingletonProxySettings.create(classic)
                .withSingletonName(SINGLETON)
                .withRole(MeshRoles.SYSTEM)
                .withBufferSize(PROXY_BUFFER_SIZE));
    return Adapter.toTyped(
        classic.systemActorOf(proxy.withMailbox(MeshProps.MAILBOX), "mesh-system-proxy"));
  }

  /**
   * Stops the singleton's manager as soon as no node is left to take over. If all nodes leave
   * together, Akka would otherwise wait for a hand-over until its phase times out. Even the first
   * check is delayed, because the manager must answer Akka's own tasks of that phase.
   */
  private static void stopIfNoNodeStays(ExtendedActorSystem system, akka.actor.ActorRef manager) {
    Cluster cluster = Cluster.get(system);
    Background.after(SUCCESSOR_CHECK)
        .execute(() -> {
          if (ClusterState.up(cluster.state(), MeshRoles.SYSTEM).findAny().isEmpty()) {
            manager.tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
          } else if (!cluster.isTerminated()) {
            stopIfNoNodeStays(system, manager);
          }
        });
  }

  /** Completes when the control plane, on this node or another, has stopped the system. */
  CompletionStage<Done> whenTerminated() {
    return terminated.minimalCompletionStage();
  }

  /**
   * Returns the behaviour of the cluster singleton. It ignores all messages if the mesh has
   * stopped, because the singleton still moves while the nodes leave.
   */
  Behavior<SystemMessage> whenElected() {
    SystemSettings settings = SystemSettings.from(system.settings().config());
    return Behaviors.setup(context ->
        terminated.isDone()
            ? Behaviors.ignore()
            : SystemActor.create(
                new ControlPlaneSetup(
                    store,
                    WallClock::now,
                    new ClusterMembership(system, Cluster.get(system)),
                    LinkTransport.get(system),
                    settings,
                    this::terminateEverywhere,
                    superseded ->
                        CoordinatedShutdown.get(system)
                            .runAll(CoordinatedShutdown.clusterDowningReason()))));
  }

  private void terminateEverywhere() {
    isStoppingMesh.set(true);
    Background.orTimeout(store.stopMesh(), NodeTermination.phaseTimeout(system))
        .whenComplete((stored, failure) -> {
          if (failure != null) {
            system
                .log()
                .warn(
                    "the stores have not confirmed the shutdown of the mesh ({}); if it returns when its nodes restart, shut it down again",
                    Throwables.message(failure));
          }
          terminated.complete(Done.getInstance());
        });
  }

  @Override
  public void onBucket(Bucket bucket) {
    guard.ifPresent(it -> it.onBucket(bucket));
    code.onBucket(bucket);
  }

  @Override
  public Optional<String> objectionToLead(Optional<String> mesh) {
    if (mesh.isEmpty() && !seedsCleared.isDone()) {
      return Optional.of("creating no mesh while a seed node runs outside this cluster");
    }
    return guard
        .filter(it -> !quorum.whenCaughtUp().toCompletableFuture().isDone())
        .flatMap(it -> it.objectionToLead(mesh));
  }

  @Override
  public void onUnopposed(Optional<String> mesh) {
    guard.ifPresent(it -> it.giveWayToRivals(mesh));
  }

  @Override
  public void onMeshStopped() {
    system.eventStream().tell(new EventStream.Publish<>(new MeshStopped()));
    if (!isStoppingMesh.get()) {
      terminated.completeAsync(Done::getInstance, MeshProps.executor(system));
    }
  }

  @Override
  public void onRefused(String reason) {
    LOG.error("system: this node is exiting, because {}", reason);
    CoordinatedShutdown.get(system).runAll(new NodeTermination.Refused(reason));
  }
}
