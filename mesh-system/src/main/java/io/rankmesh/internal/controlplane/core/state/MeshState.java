package io.rankmesh.internal.controlplane.core.state;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.state.RankState.Transition;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord.UnconfirmedStop;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The state of the control plane that all decisions share, and the effects of the current input.
 *
 * <p>An input changes this state and {@linkplain #emit emits} effects. {@code Worlds.takeEffects}
 * returns them.
 */
public final class MeshState {
  /** Maximum number of removed nodes and of stopped worlds that are remembered. */
  private static final int REMEMBERED = 1_000;

  private final Epoch epoch;
  private final Limits limits;
  private final Map<WorldId, WorldState> worlds = new TreeMap<>();
  private final Map<WorldId, WorldShutdown> shutdowns = new TreeMap<>();
  private final SupervisionLedger ledger = new SupervisionLedger(this::onHealthChanged);
  private final HostPool hosts = new HostPool();
  private final Map<ClusterNode, Boolean> removedNodes = new Latest<>();
  private final Map<WorldId, Tombstone> stoppedWorlds = new Latest<>();
  private final Map<WorldId, UnconfirmedStop> unconfirmedStops = new TreeMap<>();
  private final EndedWorlds ended = new EndedWorlds();
  private final Map<WorldUid, Boolean> stoppedUids = new Latest<>();
  private final ChangeLog hostChanges = newLog(WorldId.SYSTEM);
  private final NavigableSet<WorldId> awake = new TreeSet<>();
  private final Map<WorldId, WorldState> unpublished = new TreeMap<>();
  private final Set<WorldId> needHosts = new HashSet<>();
  private final BiFunction<MeshState, WorldState, Workload> workloads;
  private final Consumer<Transition> onTransition;
  private Set<WorldId> changed = new TreeSet<>();
  private List<Effect> effects = new ArrayList<>();
  private long newestNumber;
  private long lastRevision;
  private long published;
  private boolean hasShutDown;

  /** What is remembered of a stopped world. */
  private record Tombstone(WorldUid uid, long newestIncarnation, ChangeLog changes) {}

  private static final class Latest<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
      return size() > REMEMBERED;
    }
  }

  public MeshState(
      Epoch epoch,
      Limits limits,
      BiFunction<MeshState, WorldState, Workload> workloads,
      Consumer<Transition> onTransition) {
    this.workloads = workloads;
    this.onTransition = onTransition;
    this.epoch = epoch;
    this.limits = limits;
  }

  public Epoch epoch() {
    return epoch;
  }

  Workload createWorkload(WorldState world) {
    return workloads.apply(this, world);
  }

  Consumer<Transition> onTransition() {
    return onTransition;
  }

  public Limits limits() {
    return limits;
  }

  /**
   * Returns how long a world's procs may take to stop. A stop in progress may override the world's
   * own value.
   */
  public Duration gracePeriod(WorldState world) {
    return shutdown(world.id())
        .flatMap(shutdown -> shutdown.ending().gracePeriod())
        .or(() -> world.request().map(WorldRequest::gracePeriod))
        .orElse(limits.gracePeriod());
  }

  public SupervisionLedger ledger() {
    return ledger;
  }

  public EndedWorlds ended() {
    return ended;
  }

  public HostPool hosts() {
    return hosts;
  }

  // Effects and changes

  public void emit(Effect effect) {
    effects.add(effect);
  }

  /** Emits one request per host and incarnation number. Hosts that are gone get none. */
  public void emitToHosts(
      List<ProcSlot> slots, BiFunction<HostNode, ProcIncarnations, Effect> request) {
    Map<HostNode, List<ProcIncarnation>> byHost = new LinkedHashMap<>();
    for (ProcSlot slot : slots) {
      if (slot.host().filter(hosts::contains).isPresent()) {
        byHost
            .computeIfAbsent(slot.host().get(), first -> new ArrayList<>())
            .add(new ProcIncarnation(slot.proc(), slot.incarnation()));
      }
    }
    byHost.forEach((host, procs) ->
        ProcIncarnations.of(procs).forEach(some -> emit(request.apply(host, some))));
  }

  /** Returns the effects since the last call. */
  public List<Effect> takeEffects() {
    List<Effect> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }

  /** Marks a record that must be stored. */
  public void changed(WorldId world) {
    changed.add(world);
  }

  public Set<WorldId> changed() {
    return Collections.unmodifiableSet(changed);
  }

  /** Returns the worlds whose records have changed since the last call. */
  public Set<WorldId> takeChanged() {
    Set<WorldId> taken = changed;
    changed = new TreeSet<>();
    return taken;
  }

  /** Returns a version for the next record, larger than all versions before. */
  public RecordVersion nextVersion() {
    lastRevision++;
    return new RecordVersion(epoch, lastRevision);
  }

  // Subscribers

  /**
   * Includes a proc's new health in the next update to subscribers. Skips a stopping proc, which is
   * expected to fall silent.
   */
  private void onHealthChanged(ProcId proc) {
    if (slot(proc).filter(slot -> !(slot.state() instanceof RankState.Stopping)).isPresent()) {
      world(proc.world()).orElseThrow().unpublished().rank(proc.rank().value());
    }
  }

  /**
   * Notes that a world has unpublished changes. Does nothing and returns false if it is stopping or
   * gone.
   */
  boolean markUnpublished(WorldState world) {
    boolean isFollowed = !world.isStopping() && worlds.containsKey(world.id());
    if (isFollowed) {
      unpublished.put(world.id(), world);
    }
    return isFollowed;
  }

  /** Returns the worlds that have unpublished changes. */
  public List<WorldState> unpublished() {
    return List.copyOf(unpublished.values());
  }

  /** Returns the worlds that have unpublished changes, and forgets them. */
  public List<WorldState> takeUnpublished() {
    List<WorldState> taken = unpublished();
    unpublished.clear();
    return taken;
  }

  void publish(WorldState world, WorldUpdate.Delta delta) {
    published++;
    emit(new Effect.Publish(publishedVersion(), delta, world.ref(), world.labels()));
  }

  /** Returns the version of the last change that was published. */
  public WorldUpdate.Version publishedVersion() {
    return new WorldUpdate.Version(epoch.value(), published);
  }

  // Work for the reconciler

  /** Schedules a world for the reconciler. */
  public void wake(WorldState world) {
    if (worlds.containsKey(world.id())) {
      awake.add(world.id());
    }
  }

  /** Returns the next world that the reconciler has to look at. */
  public Optional<WorldState> takeAwake() {
    return Optional.ofNullable(awake.pollFirst()).map(worlds::get);
  }

  /** Sets whether the world is woken when a host becomes usable. */
  public void needsHosts(WorldState world, boolean needs) {
    if ((needs || needHosts.contains(world.id())) && !hosts.brokenFor(world).isEmpty()) {
      world.unpublished().status(); // a world's problems list broken hosts while it lacks a host
    }
    if (needs) {
      needHosts.add(world.id());
    } else {
      needHosts.remove(world.id());
    }
  }

  /** Wakes the worlds that need hosts. */
  public void hostUsable() {
    needHosts.forEach(id -> requireNonNull(worlds.get(id)).queue().retryPlacement());
  }

  /**
   * Makes the reconciler check the waiting ranks of this host's worlds again, because they may need
   * another host.
   */
  public void hostUnusable(HostNode host) {
    worldsOn(host).forEach(world -> world.queue().retryAll());
  }

  /** Sets why a host can't start processes, or that it can, and revises the plans of the worlds. */
  public void hostFault(HostNode host, Optional<String> fault) {
    if (hosts.fault(host, fault)) {
      hostUnusable(host);
      hostUsable();
      needHosts.forEach(id -> requireNonNull(worlds.get(id)).unpublished().status());
    }
  }

  /**
   * Forgets a host. If it could not start processes, worlds that wait for a host stop reporting
   * that error.
   */
  public void removeHost(HostNode host) {
    hostFault(host, Optional.empty());

    hosts.remove(host.node());
    hostUsable(); // a service may now rebalance, or have lost its last host
  }

  // Worlds

  /** Returns all worlds, ordered by name. */
  public List<WorldState> worlds() {
    return List.copyOf(worlds.values());
  }

  public Optional<WorldState> world(WorldId id) {
    return Optional.ofNullable(worlds.get(id));
  }

  /** Returns the world unless it has terminated, even if a later world has its name. */
  public Optional<WorldState> world(WorldRef ref) {
    return world(ref.name()).filter(world -> world.uid().equals(ref.uid()));
  }

  /** Returns the world if it was created and is not being stopped. */
  public Optional<WorldState> converging(WorldId id) {
    return world(id).filter(WorldState::isConverging);
  }

  public WorldState worldOrAwaiting(WorldId id) {
    return worlds.computeIfAbsent(
        id, name -> new WorldState(this, id, changes(id).orElseGet(() -> newLog(id))));
  }

  public Optional<ProcSlot> slot(ProcId proc) {
    return world(proc.world()).flatMap(world -> world.slot(proc));
  }

  /**
   * Returns the {@link ProcSlot} of each of these procs, unless its rank now has another
   * incarnation.
   */
  public Stream<ProcSlot> slots(ProcIncarnations procs) {
    return procs.stream()
        .flatMap(proc -> slot(proc.id()).stream())
        .filter(slot -> slot.incarnation() == procs.incarnation());
  }

  /** Returns the worlds that use a host, ordered by name. */
  public List<WorldState> worldsOn(HostNode host) {
    return hosts.worldsOn(host).stream().map(worlds::get).toList();
  }

  /**
   * Returns the {@link ChangeLog} of the worlds with this name or, for {@code system}, of the
   * hosts.
   */
  public Optional<ChangeLog> changes(WorldId id) {
    return id.equals(WorldId.SYSTEM)
        ? Optional.of(hostChanges)
        : world(id)
            .map(WorldState::changes)
            .or(() -> Optional.ofNullable(stoppedWorlds.get(id)).map(Tombstone::changes));
  }

  public ChangeLog hostChanges() {
    return hostChanges;
  }

  private ChangeLog newLog(WorldId id) {
    return new ChangeLog(() -> changed.add(id));
  }

  /** Removes a world with its slots and supervision, and releases its hosts. */
  public void remove(WorldState world) {
    world.changed();
    worldStopped(world.ref(), newestIncarnation(world));
    worlds.remove(world.id());
    awake.remove(world.id());
    unpublished.remove(world.id());
    needHosts.remove(world.id());
    ledger.remove(world.id());
    hosts.worldRemoved(world.id());
    world.hosts().byRank().values().forEach(host -> hosts.used(host, world.id(), false));
  }

  // Worlds that are being stopped. While the whole system stops, `system` is one of them.

  public void add(WorldShutdown shutdown) {
    WorldId id = shutdown.world();
    shutdowns.put(id, shutdown);
    world(id).ifPresentOrElse(WorldState::changed, () -> changed.add(id));
  }

  public void remove(WorldShutdown shutdown) {
    shutdowns.remove(shutdown.world());
    hasShutDown |= shutdown.world().equals(WorldId.SYSTEM);
  }

  public Optional<WorldShutdown> shutdown(WorldId world) {
    return Optional.ofNullable(shutdowns.get(world));
  }

  public List<WorldShutdown> shutdowns() {
    return List.copyOf(shutdowns.values());
  }

  /**
   * Returns whether the whole system is being stopped or has stopped, so that nothing new may
   * start.
   */
  public boolean isShuttingDown() {
    return hasShutDown || shutdowns.containsKey(WorldId.SYSTEM);
  }

  public boolean isStopping(WorldId world) {
    return isShuttingDown() || shutdowns.containsKey(world);
  }

  // Worlds that have stopped, but whose procs may still be running

  public Map<WorldId, UnconfirmedStop> unconfirmedStops() {
    return Collections.unmodifiableMap(unconfirmedStops);
  }

  public UnconfirmedStop unconfirmedStop(WorldId world) {
    return requireNonNull(unconfirmedStops.get(world));
  }

  /** Records where procs of a stopped world may still run. Removes the entry once none can. */
  public void unconfirmedStop(WorldId world, UnconfirmedStop left) {
    unconfirmedStops.put(world, left);
    if (left.hosts().isEmpty() && !left.isHeld()) {
      unconfirmedStops.remove(world);
    }
    changed.add(world);
  }

  /** Returns the stopped worlds whose procs the host on this node may still be running. */
  public List<WorldId> unconfirmedStopsOn(ClusterNode node) {
    return unconfirmedStops.keySet().stream()
        .filter(world -> unconfirmedHosts(world).contains(node))
        .toList();
  }

  /** Returns the hosts that keep a name taken, because they may run procs of the stopped world. */
  public List<ClusterNode> unconfirmedHosts(WorldId world) {
    return unconfirmedStops.containsKey(world) ? unconfirmedStops.get(world).hosts() : List.of();
  }

  // Hosts that are being drained

  public void drain(HostNode host, boolean isForced) {
    hosts.drain(host, isForced);
    hostUnusable(host);
    changed.add(WorldId.SYSTEM);
  }

  /** Cancels the drain of a host. Does nothing if it is not being drained. */
  public void cancelDrain(HostNode host) {
    if (hosts.isDraining(host)) {
      hosts.cancelDrain(host);
      changed.add(WorldId.SYSTEM);
      worldsOn(host).forEach(world -> world.hosts().removeIfEmpty(host));
      hostUsable();
    }
  }

  // Incarnations. Late messages from removed nodes and stopped worlds are ignored.

  public void removed(ClusterNode node) {
    removedNodes.put(node, true);
  }

  public boolean isRemoved(ClusterNode node) {
    return removedNodes.containsKey(node);
  }

  /** Records that a world has stopped, with the newest incarnation number of its procs. */
  public void worldStopped(WorldRef ref, long newestIncarnation) {
    WorldId world = ref.name();
    stoppedUids.put(ref.uid(), true);
    long newest = Math.max(newestIncarnation, newestStoppedIncarnation(world));
    stoppedWorlds.put(
        world, new Tombstone(ref.uid(), newest, changes(world).orElseGet(() -> newLog(world))));
    numberUsed(newestIncarnation);
  }

  /** Returns the newest incarnation number of this world and of the earlier ones with its name. */
  public long newestIncarnation(WorldState world) {
    long own =
        world.ranks().all().stream().mapToLong(ProcSlot::incarnation).max().orElse(ProcSlot.NEVER);
    return Math.max(own, newestStoppedIncarnation(world.id()));
  }

  public boolean hasStopped(WorldUid world) {
    return stoppedUids.containsKey(world);
  }

  /** Returns the uid of the last world with this name that has stopped. */
  public WorldUid lastStopped(WorldId world) {
    return stoppedWorlds.containsKey(world) ? stoppedWorlds.get(world).uid() : WorldUid.NONE;
  }

  /** Returns whether the proc belongs to a world that has stopped, whichever has its name now. */
  public boolean isOfStoppedWorld(ProcIncarnation proc) {
    return proc.incarnation() <= newestStoppedIncarnation(proc.id().world());
  }

  /** Returns the newest incarnation number of the stopped worlds with this name, or -1. */
  public long newestStoppedIncarnation(WorldId world) {
    return stoppedWorlds.containsKey(world) ? stoppedWorlds.get(world).newestIncarnation() : -1;
  }

  /**
   * Returns a new incarnation number or generation: the current time in milliseconds, but always
   * larger than all earlier numbers, because clocks can go back and world names are reused.
   */
  public long nextNumber(Instant now) {
    newestNumber = Math.max(now.toEpochMilli(), newestNumber + 1);
    return newestNumber;
  }

  /** Records a number that a proc or an earlier control plane has used. */
  public void numberUsed(long number) {
    newestNumber = Math.max(newestNumber, number);
  }
}
