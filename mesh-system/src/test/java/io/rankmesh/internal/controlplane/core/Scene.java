package io.rankmesh.internal.controlplane.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.controlplane.AppVersion;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.controlplane.core.state.RankState.Transition;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The core of one control plane, with its clock, its store and one subscriber. Each input is a
 * method that says what happens. Hosts and procs do nothing by themselves: the scene only records
 * the requests to them, as effects.
 */
public final class Scene {
  public static final WorldId TRAIN = new WorldId("train");
  public static final WorldId EVAL = new WorldId("eval");
  public static final ProcId TRAIN_0 = TRAIN.proc(0);
  public static final ProcId TRAIN_1 = TRAIN.proc(1);
  public static final ProcId TRAIN_2 = TRAIN.proc(2);
  public static final ProcId TRAIN_3 = TRAIN.proc(3);
  public static final ProcId EVAL_0 = EVAL.proc(0);
  static final ProcId EVAL_1 = EVAL.proc(1);

  // Of equally used hosts, the first one in this order gets the next ranks.
  static final String HOST_A = "a";
  static final String HOST_B = "b";
  static final String HOST_C = "c";
  static final String HOST_D = "d";
  static final String HOST_E = "e";

  public static final Caller CALLER = new Caller(1);
  static final Caller OTHER_CALLER = new Caller(2);

  /** The progress of a complete change that names no ranks, such as a drain. */
  static final Progress REACHED = reachedFor();

  static final Duration PROC_TIMEOUT = Duration.ofSeconds(5);
  static final Epoch EPOCH = new Epoch(7);
  static final Environment JVM = new Environment.Jvm(List.of());

  public static final Limits LIMITS =
      new Limits(
          Duration.ofSeconds(6),
          Duration.ofSeconds(30),
          Duration.ofSeconds(4),
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          2_000,
          Duration.ofHours(1),
          Duration.ofSeconds(55),
          Duration.ofMinutes(10),
          Duration.ofSeconds(75),
          Duration.ofMinutes(10));

  final Set<Transition> transitions = new HashSet<>();
  public Worlds worlds = new Worlds(EPOCH, LIMITS, transitions::add);
  public Instant now = Instant.parse("2026-11-21T12:00:00Z");
  private final Map<WorldId, WorldUid> uids = new HashMap<>();
  private final List<Effect> effects = new ArrayList<>();
  private final WorldCache subscriber = new WorldCache();
  private final List<WorldEvent.Change> events = new ArrayList<>();
  private final Map<ProcId, Long> incarnations = new HashMap<>();
  private final Map<WorldId, WorldRecord> records = new TreeMap<>();
  private Epoch epoch = EPOCH;
  private boolean isSubscribed = true;
  private int requests;

  // The control plane

  /** Starts the next control plane with the saved records. Earlier effects are discarded. */
  public void newControlPlaneTakesOver() {
    newControlPlaneLoadsRecords();
    worlds.hosts().present(worlds.hosts().nodes(), now);
    keep();
  }

  /** Like {@link #newControlPlaneTakesOver}, but the members of the cluster are not known yet. */
  public void newControlPlaneLoadsRecords() {
    epoch = new Epoch(epoch.value() + 1);
    worlds = new Worlds(epoch, LIMITS, transitions::add);
    forgetEffects();
    worlds.load(List.copyOf(records.values()), now);
    keep();
  }

  public Epoch epoch() {
    return epoch;
  }

  void clusterHasOnly(String... nodes) {
    worlds.hosts().present(Arrays.stream(nodes).map(Given::node).collect(Collectors.toSet()), now);
    keep();
  }

  public void takeoverTimesOut() {
    worlds.takeoverTimedOut(now);
    keep();
  }

  /** Lets the host report that a proc has joined only an earlier control plane. */
  void hostReportsThatProcMustRejoin(ProcId proc) {
    worlds.mustRejoin(proc, incarnationOf(proc));
    keep();
  }

  /** Expires the deadline for the procs that have not rejoined, which must be running. */
  void rejoinDeadlineExpires(WorldId world) {
    Deadline deadline = new Deadline.Rejoin(world);
    assertThat(effects).contains(new Effect.StartDeadline(deadline, LIMITS.toleratedSilence()));
    worlds.deadlineExpired(deadline, now);
    keep();
  }

  public WorldRecord.Created storedRecordOf(WorldId world) {
    return (WorldRecord.Created) records.get(world);
  }

  /** Resets the stored record of a world to an earlier one. */
  public void storeRevertsTo(WorldRecord record) {
    records.put(record.world(), record);
  }

  public List<WorldRecord> storedRecords() {
    return List.copyOf(records.values());
  }

  public void timePasses(Duration time) {
    now = now.plus(time);
  }

  /** Expires a deadline, independent of the clock, and returns the effects. */
  public List<Effect> deadlineExpires(Deadline deadline) {
    return effectsOf(core -> core.deadlineExpired(deadline, now));
  }

  // Hosts

  /** Lets a request to a host go unanswered, and returns the effects. */
  List<Effect> effectsOfTimeout(Effect.HostRequest request) {
    return effectsOf(core -> core.timedOut(request));
  }

  Optional<Refusal> hostArrives(HostNode host) {
    int before = effects(Effect.RefuseHost.class).size();
    worlds.hosts().reported(host, List.of(), now);
    keep();
    return effects(Effect.RefuseHost.class).stream()
        .skip(before)
        .map(refusal -> refusal.refusal())
        .findFirst();
  }

  /** Adds a host to the cluster, which has not announced itself yet. */
  public void hostIsUpButUnannounced(String node) {
    worlds.hosts().expect(Given.node(node));
    keep();
  }

  public void hostHasVersion(String node, String version) {
    worlds.hosts().hasVersion(Given.node(node), new AppVersion(version));
  }

  /** Lets pool hosts announce themselves: for the first time, or to a new control plane. */
  public void hostsArrive(String... nodes) {
    for (String node : nodes) {
      assertThat(hostArrives(Given.poolHost(node))).isEmpty();
    }
  }

  /** Lets a pool host list these procs, and returns the effects. */
  List<Effect> hostListsProcs(String node, ProcIncarnation... procs) {
    return effectsOf(core ->
        core.hosts().reported(Given.poolHost(node), ProcIncarnations.of(List.of(procs)), now));
  }

  List<Effect> hostListsNoProcs(String node) {
    return hostListsProcs(node);
  }

  /** Answers the newest stop of a world. */
  void hostConfirmsStopOf(String node, WorldId world, ProcTermination... ended) {
    hostConfirms(
        new Effect.StopWorldOnHost(Given.poolHost(node), world, Long.MAX_VALUE, PROC_TIMEOUT),
        ended);
  }

  public void hostConfirmsShutdown(String node) {
    hostConfirms(
        new Effect.StopHost(
            Given.poolHost(node), HostMessage.Extent.HOST, Optional.empty(), PROC_TIMEOUT));
  }

  void hostConfirms(Effect.StopRequest request, ProcTermination... ended) {
    worlds
        .hosts()
        .stopped(request, HostStopResult.of(request.host().node(), List.of(ended), List.of()), now);
    keep();
  }

  /** Reports that a node shuts down. Returns whether its ranks have left. */
  public boolean nodeAsksToLeave(String node) {
    return keep(worlds.hosts().leaving(Given.node(node)));
  }

  public void nodeIsRemoved(String node) {
    nodeIsRemoved(Given.node(node));
  }

  public void nodeIsRemoved(ClusterNode node) {
    worlds.hosts().removed(node, now);
    keep();
  }

  public void nodeBecomesUnreachable(String node) {
    worlds.hosts().unreachable(Given.node(node), now);
    keep();
  }

  public void nodeBecomesReachable(String node) {
    worlds.hosts().reachable(Given.node(node), now);
    keep();
  }

  // Users

  UpsertWorldReply requestWorld(WorldRequest spec) {
    UpsertWorldReply reply = keep(worlds.upsert(spec, now));
    if (reply instanceof UpsertWorldReply.Accepted) {
      uids.put(spec.world(), spec.uid());
    }
    return reply;
  }

  /** Returns the uid of the last world that was created with this name. */
  WorldUid uid(WorldId world) {
    return uids.getOrDefault(world, WorldUid.NONE);
  }

  /** Looks up a name, as a client does. */
  public WorldRef ref(WorldId name) {
    return worlds.snapshot(SnapshotFilter.world(name)).stream()
        .findFirst()
        .map(WorldSnapshot::ref)
        .orElse(new WorldRef(name, uid(name)));
  }

  StopScope scopeOf(WorldId... names) {
    return new StopScope.Worlds(Arrays.stream(names).map(this::ref).toList());
  }

  /** Requests a world, which must be accepted. */
  public void createWorld(WorldBuilder world) {
    WorldRequest request = world.request();
    assertThat(requestWorld(request)).isEqualTo(new UpsertWorldReply.Accepted(request.world()));
  }

  public ProcId[] allProcsOf(WorldId world) {
    return IntStream.range(0, snapshot(world).shape().size())
        .mapToObj(world::proc)
        .toArray(ProcId[]::new);
  }

  /** A caller that waits for the outcome of a stop. */
  public record Caller(long number) implements Consumer<ShutdownReport> {
    @Override
    public void accept(ShutdownReport report) {}
  }

  public List<WorldId> requestStop(WorldId... ids) {
    return keep(worlds.stop(scopeOf(ids), Optional.of(PROC_TIMEOUT), Optional.empty()));
  }

  public void requestStopAndWait(Caller caller, WorldId... ids) {
    requestStopAndWait(caller, scopeOf(ids));
  }

  public void requestStopAndWait(Caller caller, StopScope scope) {
    keep(worlds.stop(scope, Optional.of(PROC_TIMEOUT), Optional.of(caller)));
  }

  /** Stops worlds without replacing their grace periods. */
  void requestStopWithOwnGracePeriods(StopScope scope) {
    keep(worlds.stop(scope, Optional.empty(), Optional.empty()));
  }

  public List<WorldId> requestStopOfEverything() {
    return keep(
        worlds.stop(new StopScope.Everything(), Optional.of(PROC_TIMEOUT), Optional.empty()));
  }

  ChangeReply requestChange(String id, Change change) {
    return keep(worlds.apply(id, change, now));
  }

  ChangeReply requestChange(Change change) {
    return requestChange("request " + ++requests, change);
  }

  public ChangeReply requestRestart(ProcId... procs) {
    return requestChange(new Change.Restart(ref(procs[0].world()), ranksOf(procs)));
  }

  ChangeReply requestRestartOfWorld(WorldId world) {
    return requestChange(new Change.Restart(ref(world), RankSet.none()));
  }

  public ChangeReply requestMove(ProcId... procs) {
    return requestChange(new Change.Move(ref(procs[0].world()), ranksOf(procs), Optional.empty()));
  }

  public ChangeReply requestMoveTo(String node, ProcId proc) {
    return requestChange(new Change.Move(ref(proc.world()), ranksOf(proc), Optional.of(node)));
  }

  /** Sets the number of replicas of some shards, or of all if none is given. */
  public ChangeReply requestReplicas(WorldId service, int replicas, Integer... shards) {
    return requestChange(
        new Change.SetReplicas(ref(service), RankSet.of(List.of(shards)), Optional.of(replicas)));
  }

  public ChangeReply requestResetOfReplicas(WorldId service, Integer... shards) {
    return requestChange(
        new Change.SetReplicas(ref(service), RankSet.of(List.of(shards)), Optional.empty()));
  }

  public ChangeReply requestDrain(String node) {
    return requestChange(new Change.Drain(node, /* isForced= */ false));
  }

  public ChangeReply requestForcedDrain(String node) {
    return requestChange(new Change.Drain(node, /* isForced= */ true));
  }

  ChangeReply requestCancelOfDrain(String node) {
    return requestChange(new Change.CancelDrain(node));
  }

  public Progress progressOf(ChangeReply reply) {
    assertThat(reply).isInstanceOf(ChangeReply.Accepted.class);
    return worlds.progress(((ChangeReply.Accepted) reply).generation());
  }

  public List<String> remainingStepsOf(ChangeReply reply) {
    return ((Progress.Pending) progressOf(reply)).remaining();
  }

  public String failureOf(ChangeReply reply) {
    return ((Progress.Failed) progressOf(reply)).reason();
  }

  public static String refusalOf(ChangeReply reply) {
    return ((ChangeReply.Refused) reply).refusal().toString();
  }

  static Progress reachedFor(ProcId... procs) {
    return new Progress.Reached(ranksOf(procs));
  }

  private static RankSet ranksOf(ProcId... procs) {
    return RankSet.of(Arrays.stream(procs).mapToInt(proc -> proc.rank().value()));
  }

  void drainDeadlineExpires() {
    changeDeadlineExpires(WorldId.SYSTEM);
  }

  /** Expires the deadline for the progress of changes, which must be running. */
  void changeDeadlineExpires(WorldId world) {
    Deadline deadline = new Deadline.Stalled(world);
    assertThat(EffectQueries.deadlines(effects)).contains(deadline);
    worlds.deadlineExpired(deadline, now);
    keep();
  }

  /** Returns the procs that hosts were requested to end, as {@code node: train[0] train[1]}. */
  public List<String> terminateRequests() {
    return effects(Effect.TerminateProcs.class).stream()
        .map(end ->
            end.host().node()
                + end.procs().stream()
                    .map(proc -> " " + proc.id())
                    .collect(Collectors.joining("", ":", "")))
        .toList();
  }

  void ownerIsLost(ProcAddress owner) {
    worlds.creatorLost(owner, "has terminated");
    keep();
  }

  void gracePeriodEnds(WorldId world) {
    stopDeadlineExpires(world); // extends the deadline if a process has exited
    timePasses(LIMITS.stopMargin());
    stopDeadlineExpires(world);
  }

  /** Ends a stopping world: its procs stay silent, and its hosts confirm the stop. */
  void hostsConfirmStop(WorldId world) {
    gracePeriodEnds(world);
    effects(Effect.StopWorldOnHost.class).stream()
        .filter(stop -> stop.world().equals(world))
        .forEach(this::hostConfirms);
  }

  void stopDeadlineExpires(WorldId world) {
    worlds.deadlineExpired(new Deadline.StopTimeout(world), now);
    keep();
  }

  /** Expires the eviction deadline, independent of the clock. */
  void evictionDeadlineExpires(WorldId world) {
    worlds.deadlineExpired(new Deadline.Eviction(world), now);
    keep();
  }

  public void waitForProgramsOfLostHostEnds(WorldId world) {
    worlds.deadlineExpired(new Deadline.ProgramsKilled(world), now);
    keep();
  }

  /**
   * Returns the deadlines that were started and not cancelled, except those of changes and
   * takeovers.
   */
  public List<Deadline> runningDeadlines() {
    return EffectQueries.deadlines(effects).stream()
        .filter(deadline ->
            !(deadline instanceof Deadline.Stalled || deadline instanceof Deadline.Rejoin))
        .toList();
  }

  /** Returns whether an eviction deadline was started, even if it was cancelled since. */
  public boolean hasEverStartedEviction() {
    return effects(Effect.StartDeadline.class).stream()
        .anyMatch(start -> start.deadline() instanceof Deadline.Eviction);
  }

  /** Answers the last request for a port. */
  void hostFindsPort(int port) {
    hostAnswersPortRequest(new FindPortReply.Found(port));
  }

  void hostAnswersPortRequest(FindPortReply reply) {
    List<Effect.FindPort> requests = effects(Effect.FindPort.class);
    worlds.procs().portReplied(requests.getLast(), reply, now);
    keep();
  }

  void hostRefuses(Effect.SpawnProcs spawn, Refusal refusal) {
    worlds.procs().refused(spawn.procs(), refusal, now);
    keep();
  }

  Optional<Refusal> procReports(ProcSupervisionState report) {
    return keep(worlds.procs().reported(report, now));
  }

  // Addresses

  void procAsksForAddressOf(ProcId asker, ProcId proc) {
    procAsksForAddressOf(new ProcIncarnation(asker, Long.MAX_VALUE), proc);
  }

  void procAsksForAddressOf(ProcIncarnation asker, ProcId proc) {
    worlds.resolve(asker, proc, EffectQueries.askerAt(asker.id()));
    keep();
  }

  void senderReportsUnreachable(ProcId proc) {
    worlds.procs().unreachableReported(proc);
    keep();
  }

  // Procs

  public JoinReply procJoins(JoinRequest request) {
    return keep(worlds.join(request, now));
  }

  /** Joins the incarnation that was last scheduled, from its own node. */
  public JoinReply procJoins(ProcId proc) {
    return procJoinsAs(proc, incarnationOf(proc));
  }

  JoinReply procJoinsAs(ProcId proc, long incarnation) {
    return procJoins(Given.joinRequest(proc, incarnation, Given.ownNode(proc)));
  }

  public void procJoinsFrom(ProcId proc, String node) {
    procJoins(Given.joinRequest(proc, incarnationOf(proc), node));
  }

  /** Joins procs, which must be accepted. */
  void procsJoin(ProcId... procs) {
    for (ProcId proc : procs) {
      assertThat(procJoins(proc)).isInstanceOf(JoinReply.Joined.class);
    }
  }

  void allRanksJoin(WorldId world) {
    procsJoin(allProcsOf(world));
  }

  void detachedProcJoins(ProcId proc, long incarnation) {
    procJoins(
        Given.joinRequest(
            proc, new Incarnation(incarnation, 1), Given.ownNode(proc), ProcLifecycle.DETACHED));
  }

  /** Returns the incarnation number with which the proc was last scheduled, or 1. */
  public long incarnationOf(ProcId proc) {
    return incarnations.getOrDefault(proc, 1L);
  }

  void procReportsLoading(ProcId proc, String progress) {
    worlds.procs().loading(proc, incarnationOf(proc), progress);
    keep();
  }

  /** Lets the host report the exit of the incarnation that was last scheduled. */
  public void procExits(ProcId proc, ProcExit exit) {
    procExitsAs(proc, incarnationOf(proc), exit);
  }

  public void procExits(ProcId proc, ProcExit.Outcome outcome) {
    procExits(proc, new ProcExit(outcome, List.of()));
  }

  public void procExitsAs(ProcId proc, long incarnation, ProcExit exit) {
    worlds.procs().exited(proc, incarnation, exit, now);
    keep();
  }

  public void procsExitCleanly(ProcId... procs) {
    Arrays.stream(procs).forEach(proc -> procExits(proc, Given.exitCode(0)));
  }

  /** Lets the procs exit cleanly, then joins their next incarnations. */
  void procsExitAndRejoin(ProcId... procs) {
    procsExitCleanly(procs);
    procsJoin(procs);
  }

  /** Lets a proc reply to the stop of its world, and then exit cleanly. */
  void procStops(ProcId proc) {
    procConfirmsStop(proc);
    procsExitCleanly(proc);
  }

  public void procConfirmsStop(ProcId proc) {
    procConfirmsStop(
        ProcStopResult.done(
            proc, new Incarnation(incarnationOf(proc), 1), List.of(), List.of(), List.of()));
  }

  public void procConfirmsStop(ProcStopResult result) {
    worlds.procStopped(result);
    keep();
  }

  // Effects

  public <E extends Effect> List<E> effects(Class<E> type) {
    return effects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  public List<Effect> effects() {
    return List.copyOf(effects);
  }

  public List<WorldEvent.Change> events() {
    return List.copyOf(events);
  }

  /** Returns the subscriber's copy of the only world. */
  public CachedWorld subscribersCopy() {
    return subscriber.worlds().get(0);
  }

  /** Makes the subscriber miss all changes until {@link #subscriberReconnects}. */
  void subscriberDisconnects() {
    isSubscribed = false;
  }

  /** Sends the subscriber the whole state. */
  void subscriberReconnects() {
    isSubscribed = true;
    var state = new SystemSnapshot(snapshots(), List.of(), "run", epoch.value());
    events.addAll(
        subscriber
            .apply(new WorldUpdate.State(worlds.version(), state, /* isConfirmed= */ false))
            .orElseThrow()
            .changes());
  }

  public void forgetEffects() {
    effects.clear();
    events.clear();
  }

  /** Returns the notifications about addresses, without replies to requests. */
  List<Effect> addressNotifications() {
    return EffectQueries.notifications(effects);
  }

  /** Returns the start requests in order, as {@code node: train[0] train[1]}. */
  public List<String> startRequests() {
    return EffectQueries.spawned(effects);
  }

  public List<WorldSnapshot> snapshots() {
    return worlds.snapshot(SnapshotFilter.all());
  }

  public WorldSnapshot snapshot(WorldId world) {
    List<WorldSnapshot> found = worlds.snapshot(SnapshotFilter.world(world));
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  public WorldStatus status(WorldId world) {
    return snapshot(world).status();
  }

  /** Performs an input, and returns its effects only. */
  public List<Effect> effectsOf(Consumer<Worlds> input) {
    keep();
    int before = effects.size();
    input.accept(worlds);
    keep();
    return List.copyOf(effects.subList(before, effects.size()));
  }

  private <R> R keep(R reply) {
    keep();
    return reply;
  }

  private void keep() {
    List<Effect> decided = worlds.takeEffects(now);
    effects.addAll(decided);
    worlds.takeRecords(now).forEach(record -> records.put(record.world(), record));
    for (Effect effect : decided) {
      if (effect instanceof Effect.Publish publish && isSubscribed) {
        events.addAll(subscriber.apply(publish.delta()).changes());
      } else if (effect instanceof Effect.SpawnProcs spawn) {
        for (ProcIncarnation proc : spawn.procs().stream().toList()) {
          incarnations.put(proc.id(), proc.incarnation());
        }
      }
    }
  }
}
