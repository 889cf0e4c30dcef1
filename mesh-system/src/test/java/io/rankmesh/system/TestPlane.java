package io.rankmesh.system;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.testkit.CallingThreadDispatcher;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.testing.Probes;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A {@link TestSystemActor} with takeovers, a slow store, and procs that have their own node. */
final class TestPlane {
  static final WorldId TRAIN = new WorldId("train");
  static final Epoch EPOCH = new Epoch(1);
  static final Duration STOP_DEADLINE = Duration.ofSeconds(8);
  static final Duration ANNOUNCE_INTERVAL = Duration.ofMillis(200);
  static final Duration EVICTION_TIMEOUT = Duration.ofSeconds(30);
  static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(10);
  static final Duration SPAWN_REPLY_TIMEOUT = Duration.ofSeconds(2);
  static final Duration SUBSCRIPTION_TIMEOUT = Duration.ofSeconds(20);
  static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(5);
  static final Duration PROC_TIMEOUT = Duration.ofSeconds(2);
  static final long PID = 100;

  /** The nodes that the control plane has tried to down, in order. */
  final List<String> downedNodes = new CopyOnWriteArrayList<>();

  volatile boolean downingThrows;

  final ScriptedMembership membership =
      new ScriptedMembership() {
        @Override
        public void down(ClusterNode node) {
          downedNodes.add(node.address());
          if (downingThrows) {
            throw new IllegalStateException("can't down " + node);
          }
        }
      };
  final SlowStore store;
  final AtomicInteger fatalErrors = new AtomicInteger();
  final AtomicInteger terminations = new AtomicInteger();
  final ActorRef<SystemMessage> system;
  private final ActorTestKit kit;
  private final TestSystemActor fixture;

  static final class SlowStore extends MemoryStore {
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    /** Delays the replies to saves until the test completes the result. */
    CompletableFuture<Void> holdWrites() {
      released = new CompletableFuture<>();
      return released;
    }

    @Override
    public CompletionStage<Done> save(Epoch by, List<WorldRecord> worlds) {
      return super.save(by, worlds).thenCombine(released, (done, ignored) -> done);
    }
  }

  TestPlane(ActorTestKit kit) {
    this(kit, new SlowStore());
    clusterHasOnly();
  }

  private TestPlane(ActorTestKit kit, SlowStore store) {
    this.kit = kit;
    this.store = store;
    this.fixture =
        new TestSystemActor(
            kit,
            store,
            membership,
            terminations::incrementAndGet,
            error -> fatalErrors.incrementAndGet());
    this.system = fixture.ref();
  }

  /** Starts the next control plane, with the records of this one. */
  TestPlane startSuccessor() {
    return new TestPlane(kit, store);
  }

  void timePasses(Duration time) {
    fixture.timePasses(time);
  }

  /** Asserts that the earlier messages to the control plane cause no message to these probes. */
  void expectNoMessage(TestProbe<?>... probes) {
    timePasses(Duration.ZERO);
    Probes.expectEmpty(probes);
  }

  // Hosts

  /** Returns the node in its default incarnation. */
  static ClusterNode node(String address) {
    return new ClusterNode(address, /* uid= */ 1);
  }

  HostMessage.Announcement announcement(
      String node, Optional<HostId> dedicated, TestProbe<HostMessage> agent) {
    return new HostMessage.Announcement(
        new HostNode(node, currentIncarnation(), dedicated, addressOf(agent.ref())),
        List.of(),
        Optional.empty(),
        HostResources.NONE,
        Map.of(),
        /* awaitsDownedHosts= */ false,
        /* isStopped= */ false);
  }

  private ProcAddress addressOf(ActorRef<?> agent) {
    return new ProcAddress(ActorRefResolver.get(kit.system()).toSerializationFormat(agent));
  }

  /** Returns the path of a system actor with this name, which may start later. */
  String systemActorPath(String name) {
    return kit.system().address() + "/system/" + name;
  }

  void hostUp(String node, TestProbe<HostMessage> agent) {
    membership.publish(new MembershipEvent.HostUp(node(node), addressOf(agent.ref()), "0.1.0"));
  }

  /** Adds a pool host that has announced itself. */
  TestProbe<HostMessage> hostJoins(String node) {
    TestProbe<HostMessage> agent = fixture.hostUp(node);
    snapshot();
    return agent;
  }

  /** Adds a host that is up and announces itself. */
  void hostAnnouncesItself(String node, TestProbe<HostMessage> agent) {
    TestProbe<HostMessage> polled = kit.createTestProbe(HostMessage.class);
    hostUp(node, polled);
    HostMessage.Announce poll = polled.expectMessageClass(HostMessage.Announce.class);
    poll.replyTo().tell(announcement(node, Optional.empty(), agent));
  }

  /** Sets the nodes of the cluster. */
  void clusterHasOnly(String... nodes) {
    membership.publish(
        new MembershipEvent.Nodes(
            Arrays.stream(nodes).map(TestPlane::node).collect(Collectors.toSet())));
  }

  void nodeBecomesUnreachable(String node) {
    membership.publish(new MembershipEvent.NodeUnreachable(node(node)));
  }

  void nodeBecomesReachable(String node) {
    membership.publish(new MembershipEvent.NodeReachable(node(node)));
  }

  void nodeIsRemoved(String node) {
    membership.publish(new MembershipEvent.NodeRemoved(node(node)));
  }

  // Users

  static Shape ranks(int count) {
    return Shape.of(count);
  }

  /** Returns the request of a client that has no copy of the state yet. */
  static SystemMessage.Subscribe subscription(
      SnapshotFilter filter, ActorRef<Notification> subscriber) {
    return new SystemMessage.Subscribe(
        filter, /* isRecorder= */ false, /* request= */ 0, Optional.empty(), subscriber);
  }

  static Function<ActorRef<UpsertWorldReply>, SystemMessage.UpsertWorld> upsert(
      WorldId world, Shape shape, Labels labels) {
    return upsert(world, shape, labels, ProcLifecycle.MANAGED_BY_SYSTEM);
  }

  static Function<ActorRef<UpsertWorldReply>, SystemMessage.UpsertWorld> upsert(
      WorldId world, Shape shape, Labels labels, ProcLifecycle lifecycle) {
    Environment jvm = new Environment.Jvm(List.of());
    return caller ->
        new SystemMessage.UpsertWorld(
            new WorldRequest(
                WorldUid.random(),
                world,
                shape,
                /* procsPerHost= */ shape.size(),
                jvm,
                labels,
                Labels.none(),
                new Recovery.Evict(),
                lifecycle,
                Duration.ofSeconds(2),
                Optional.empty()),
            caller);
  }

  /** Creates a world that ends with the subscription of its owner. */
  UpsertWorldReply createWorldOwnedBy(WorldId world, ActorRef<?> owner) {
    return createWorld(world, new Recovery.Evict(), Optional.of(addressOf(owner)));
  }

  UpsertWorldReply createWorld(WorldId world, Recovery recovery, Optional<ProcAddress> owner) {
    return createWorld(caller ->
        new SystemMessage.UpsertWorld(
            new WorldRequest(
                WorldUid.random(),
                world,
                ranks(1),
                /* procsPerHost= */ 1,
                new Environment.Local(),
                Labels.none(),
                Labels.none(),
                recovery,
                ProcLifecycle.MANAGED_BY_SYSTEM,
                Duration.ofSeconds(2),
                owner),
            caller));
  }

  UpsertWorldReply createWorld(WorldId world, Shape shape) {
    return createWorld(upsert(world, shape, Labels.none()));
  }

  UpsertWorldReply createWorld(
      Function<ActorRef<UpsertWorldReply>, SystemMessage.UpsertWorld> request) {
    TestProbe<UpsertWorldReply> caller = kit.createTestProbe(UpsertWorldReply.class);
    system.tell(request.apply(caller.ref()));
    return caller.receiveMessage();
  }

  SystemSnapshot snapshot() {
    return fixture.snapshot();
  }

  /** Returns a snapshot. The control plane has handled all earlier messages. */
  SystemSnapshot snapshot(SnapshotFilter filter) {
    return requestSnapshot(filter).receiveMessage();
  }

  TestProbe<SystemSnapshot> requestSnapshot(SnapshotFilter filter) {
    TestProbe<SystemSnapshot> caller = kit.createTestProbe(SystemSnapshot.class);
    system.tell(new SystemMessage.Snapshot(filter, caller.ref()));
    return caller;
  }

  /** The returned probe receives the reply as soon as the stop has begun. */
  TestProbe<StopReply> requestStop(StopScope scope) {
    return stop(scope, /* awaitOutcome= */ false);
  }

  /** The returned probe receives the report when the stop is complete. */
  TestProbe<StopReply> requestStopWithReport(StopScope scope) {
    return stop(scope, /* awaitOutcome= */ true);
  }

  private TestProbe<StopReply> stop(StopScope scope, boolean awaitOutcome) {
    TestProbe<StopReply> caller = kit.createTestProbe(StopReply.class);
    system.tell(
        new SystemMessage.Stop(scope, Optional.of(PROC_TIMEOUT), awaitOutcome, caller.ref()));
    return caller;
  }

  /** Looks up a name, as a client does. */
  WorldRef ref(WorldId name) {
    return snapshot(SnapshotFilter.world(name)).worlds().stream()
        .findFirst()
        .map(WorldSnapshot::ref)
        .orElse(new WorldRef(name, WorldUid.NONE));
  }

  StopScope scopeOf(WorldId... names) {
    return new StopScope.Worlds(Arrays.stream(names).map(this::ref).toList());
  }

  // Procs

  Incarnation currentIncarnation() {
    return incarnation(incarnationNumber());
  }

  static Incarnation incarnation(long number) {
    return new Incarnation(number, /* nodeUid= */ 1);
  }

  SystemMessage.Join joinMessage(
      ProcId proc, String node, ActorRef<ProcMessage> agent, ActorRef<JoinReply> replyTo) {
    return joinMessage(proc, node, ProcLifecycle.MANAGED_BY_SYSTEM, agent, replyTo);
  }

  private SystemMessage.Join joinMessage(
      ProcId proc,
      String node,
      ProcLifecycle lifecycle,
      ActorRef<ProcMessage> agent,
      ActorRef<JoinReply> replyTo) {
    return new SystemMessage.Join(
        proc,
        currentIncarnation(),
        node,
        new ClusterNode(node, currentIncarnation().nodeUid()),
        PID,
        Labels.of("kind", "gpu"),
        lifecycle,
        /* hasHost= */ false,
        agent,
        replyTo);
  }

  /**
   * Returns the incarnation number of the next proc, which is constant while the clock stands
   * still.
   */
  long incarnationNumber() {
    return fixture.now().toEpochMilli();
  }

  /** Adds a proc that has joined from this node. */
  TestProbe<ProcMessage> procJoins(ProcId proc, String node) {
    return procJoins(proc, node, ProcLifecycle.MANAGED_BY_SYSTEM);
  }

  TestProbe<ProcMessage> procJoins(ProcId proc, String node, ProcLifecycle lifecycle) {
    TestProbe<ProcMessage> agent = kit.createTestProbe(ProcMessage.class);
    TestProbe<JoinReply> caller = kit.createTestProbe(JoinReply.class);
    system.tell(joinMessage(proc, node, lifecycle, agent.ref(), caller.ref()));
    assertThat(caller.receiveMessage()).isInstanceOf(JoinReply.Joined.class);
    return agent;
  }

  /** Returns a subscriber that passes the events of its updates to a probe. */
  static ActorRef<Notification> subscriber(ActorTestKit kit, TestProbe<WorldEvent> events) {
    WorldCache cache = new WorldCache();
    return kit.spawn(
        Behaviors.receive(Object.class)
            .onMessage(
                WorldUpdate.class,
                update -> {
                  WorldCache.Applied applied = cache.apply(update).orElseThrow();
                  List<? extends WorldEvent> news =
                      update instanceof WorldUpdate.State state
                          ? List.of(new WorldEvent.Current(state.snapshot()))
                          : applied.changes();
                  news.forEach(events.ref()::tell);
                  return Behaviors.same();
                })
            .build()
            .narrow(),
        Props.empty().withDispatcherFromConfig(CallingThreadDispatcher.Id()));
  }
}
