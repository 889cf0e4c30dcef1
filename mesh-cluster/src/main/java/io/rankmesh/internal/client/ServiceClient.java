package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.Cluster$;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.MemberExited;
import akka.cluster.ClusterEvent.MemberLeft;
import akka.cluster.ClusterEvent.MemberRemoved;
import io.rankmesh.MeshRoles;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ServiceUnavailable;
import io.rankmesh.actor.ServiceSpec;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.host.ShutdownTimes;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Outbox;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's connection to one service, which lasts as long as the node. It tells the service's
 * {@link Outbox} where the ranks run, in whichever world has the name now. Thread-safe.
 */
public final class ServiceClient implements Outbox.Directory {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceClient.class);

  private final ServiceSpec<?> declaration;
  private final WorldWatch watch;
  private final Links links;
  private final Outbox outbox;

  /** The uids of the nodes that have left the cluster, but still have ranks in the cached world. */
  private final Set<Long> departed = ConcurrentHashMap.newKeySet();

  private ServiceClient(ControlPlaneClient client, ServiceSpec<?> declaration) {
    this.declaration = declaration;
    this.watch = WorldWatch.ofName(client, declaration.id());
    this.links = Links.get(client.system());
    this.outbox = new Outbox(Router.get(client.system()), ReplyRefs.get(client.system()), this);
  }

  /**
   * Subscribes to a service. When the node shuts down, its waiting messages get the phase in which
   * Sharding flushes its own, and are then returned.
   */
  static ServiceClient start(ControlPlaneClient client, ServiceSpec<?> declaration) {
    ServiceClient service = new ServiceClient(client, declaration);
    service.watch.add(service::onChange);
    service.watch.start();
    service.cluster().ifPresent(service::followMembers);
    Outbox outbox = service.outbox;

    String task = "mesh-service-" + declaration.id();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(client.system());
    Duration linger = ShutdownTimes.of(client.system()).overtime();
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
        task,
        () -> Background.completeOnTimeout(outbox.flush(), Done.getInstance(), linger));
    shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), task, outbox::close);
    Futures.always(client.pending(), outbox::close);
    return service;
  }

  private Optional<Cluster> cluster() {
    ActorSystem<?> system = watch.client().system();
    return system.classicSystem().hasExtension(Cluster$.MODULE$)
        ? Optional.of(Cluster.get(system))
        : Optional.empty();
  }

  private void followMembers(Cluster cluster) {
    ActorRef<MemberEvent> listener =
        watch.client().start(Behaviors.<MemberEvent>receiveMessage(this::onMember), "members");
    cluster.subscribe(
        Adapter.toClassic(listener),
        ClusterEvent.initialStateAsEvents(),
        MemberLeft.class,
        MemberExited.class,
        MemberRemoved.class);
  }

  /**
   * Holds the messages for the ranks of a node that has left. The cached world may miss their move,
   * because a control plane that has just taken over does not know this subscriber yet.
   */
  private Behavior<MemberEvent> onMember(MemberEvent event) {
    Set<Long> hosts =
        watch
            .state()
            .ranks()
            .flatMap(rank -> rank.live().stream())
            .map(proc -> proc.incarnation().nodeUid())
            .collect(Collectors.toSet());
    long node = event.member().uniqueAddress().longUid();
    departed.retainAll(hosts);
    if (hosts.contains(node)) {
      if (!(event instanceof MemberLeft)) {
        departed.add(node);
      }
      refresh();
    }
    return Behaviors.same();
  }

  /** Returns the first declaration of the service on this node. */
  public ServiceSpec<?> declaration() {
    return declaration;
  }

  public WorldClient world() {
    return new WorldClient(watch, Router.get(watch.client().system()), Optional.of(this));
  }

  Receivers members(Slice slice) {
    WorldId world = declaration.id();
    List<Target> inboxes =
        slice
            .baseRanks()
            .sorted()
            .mapToObj(
                rank ->
                    new Target(
                        world.proc(rank).actor(world.name(), 0).inbox(), Target.ANY_INCARNATION))
            .toList();
    return new Receivers(
        world, world.name(), Optional.of(slice), Map.of(new Route.ToService(outbox), inboxes));
  }

  private void onChange(WorldDiff change) {
    if (conflictWith(change.before()).isEmpty()) {
      conflictWith(change.after()).ifPresent(conflict -> LOG.error("{}", conflict));
    }
    // The link to a node that was restarted at the same address is still closed.
    change.ranks().stream()
        .boxed()
        .flatMap(rank -> change.after().rank(rank).live().stream())
        .forEach(proc -> links.known(proc.node(), proc.incarnation().nodeUid()));
    outbox.onChange();
  }

  @Override
  public Optional<Outbox.Location> locate(int rank) {
    CachedWorld world = watch.state();
    return world
        .rank(rank)
        .live()
        .filter(any -> world.isCreated() && conflictWith(world).isEmpty())
        .filter(proc -> !departed.contains(proc.incarnation().nodeUid()))
        .map(
            proc ->
                new Outbox.Location(
                    proc.node(),
                    proc.incarnation().number(),
                    proc.health() instanceof ProcHealth.Alive));
  }

  @Override
  public boolean hasNoHost(int rank) {
    CachedWorld world = watch.state();
    return world.isCreated()
        ? world.rank(rank).pending().filter(PendingRuns::awaitHost).isPresent()
        : isAlone();
  }

  /** Returns whether this node is a host, and its cluster has no other member. */
  private boolean isAlone() {
    return cluster()
        .filter(
            own -> own.selfMember().hasRole(MeshRoles.HOST) && own.state().members().size() <= 1)
        .isPresent();
  }

  @Override
  public FailureCause whyUnavailable(int rank) {
    CachedWorld world = watch.state();
    return new ServiceUnavailable(
        world.isCreated()
            ? describe(world.rank(rank))
            : "the service has not started; it needs the control plane, and a node with the role mesh-host that has declared it");
  }

  private static String describe(CachedRank rank) {
    if (rank.live().isEmpty()) {
      return "its rank is not running: "
          + rank.pending().map(PendingRanks::activity).orElse(PendingRuns.WAITING)
          + rank.loss().map(loss -> "; its last proc " + loss.summary()).orElse("");
    }
    ProcInfo proc = rank.live().get();
    if (!(proc.health() instanceof ProcHealth.Alive)) {
      return "its proc " + proc.health();
    }
    return "its member on "
        + proc.node()
        + " is busy, restarting or unreachable"
        + rank.failures().stream()
            .reduce((earlier, later) -> later)
            .map(last -> "; it last failed at " + last.at() + ": " + last.cause())
            .orElse("");
  }

  @Override
  public Optional<FailureCause> conflict() {
    return conflictWith(watch.state());
  }

  private Optional<FailureCause> conflictWith(CachedWorld world) {
    WorldSnapshot running = world.summary();
    if (!world.isCreated()) {
      return Optional.empty();
    }
    if (!Environment.Service.LABEL.matches(running.labels())) {
      return refusal(
          "a world that is not a service has this name; stop that world, or rename the service");
    }
    return running.shape().equals(declaration.shape())
        ? Optional.empty()
        : refusal(
            "this node declares the shape %s, but the service runs with %s; declare that shape, or use a new name for a new shape"
                .formatted(declaration.shape(), running.shape()));
  }

  private Optional<FailureCause> refusal(String why) {
    return Optional.of(new ServiceUnavailable("service " + declaration.id() + ": " + why));
  }

  /** Renews the subscription early, because a new control plane sends no updates before that. */
  @Override
  public void refresh() {
    watch.subscriber().tell(new WorldSubscription.Renew());
  }
}
