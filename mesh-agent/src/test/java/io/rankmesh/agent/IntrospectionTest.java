package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.IntrospectMessage.IntrospectReply;
import io.rankmesh.protocol.proc.IntrospectMessage.IntrospectReply.ProcNode;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class IntrospectionTest {
  private static final ActorId AGENT = TestProc.actor("proc_agent");

  private static ActorTestKit kit;
  private TestProc proc;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit);
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName("PA-16: a query returns a running actor")
  void aQueryReturnsARunningActor() {
    proc.spawnWorker("a");
    ActorInfo idle =
        new ActorInfo(
            TestProc.actor("a"),
            "worker",
            new Status.Running(),
            Optional.empty(),
            Optional.empty(),
            proc.fixture.now());
    Waiting.untilAsserted(() -> assertThat(info("a")).isEqualTo(idle));
  }

  @Test
  @DisplayName("PA-18: a query returns a failed actor with its cause")
  void aQueryReturnsAFailedActorWithItsCause() {
    spawnWorkerThatFails("a");
    assertThat(query(TestProc.actor("a")))
        .isEqualTo(
            new IntrospectReply.ActorNode(
                new ActorInfo(
                    TestProc.actor("a"),
                    "worker",
                    new Status.Failed("java.lang.IllegalStateException: on fire"),
                    Optional.empty(),
                    Optional.empty(),
                    proc.fixture.now())));
  }

  @Test
  @DisplayName(
      "PA-16, PA-18: the proc lists running and terminated actors, and counts the failed ones")
  void theProcListsItsActors() {
    proc.spawnWorker("runs");
    spawnWorkerThatFails("failed");
    assertThat(query(TestProc.ID))
        .isEqualTo(
            new ProcNode(
                TestProc.ID,
                /* actorCount= */ 2,
                List.of(AGENT, TestProc.actor("runs"), TestProc.actor("failed")),
                List.of(AGENT),
                List.of(TestProc.actor("failed")),
                Optional.empty(),
                /* stoppedRetentionCap= */ 2,
                /* failedActorCount= */ 1,
                proc.fixture.now()));
  }

  @Test
  @DisplayName("PA-18: a restarted actor is not listed as stopped")
  void aRestartedActorIsNotListedAsStopped() {
    spawnWorkerThatFails("a");
    proc.spawnWorker("a");

    ProcNode node = (ProcNode) query(TestProc.ID);
    assertThat(node.children()).containsExactly(AGENT, TestProc.actor("a"));
    assertThat(node.stoppedChildren()).isEmpty();
  }

  @Test
  @DisplayName(
      "PA-18: with terminated-retention = 2, the third terminated actor displaces the first")
  void theOldestEndedActorIsForgottenFirst() {
    spawnWorkerThatFails("first");
    spawnWorkerThatFails("second");
    spawnWorkerThatFails("third");
    assertThat(query(TestProc.actor("first"))).isInstanceOf(IntrospectReply.NotFound.class);
    assertThat(query(TestProc.actor("second"))).isInstanceOf(IntrospectReply.ActorNode.class);
    assertThat(query(TestProc.actor("third"))).isInstanceOf(IntrospectReply.ActorNode.class);
  }

  @Test
  @DisplayName("PA-16: a query for an unknown name returns NotFound with that name")
  void anUnknownNameIsNotFound() {
    ActorId unknown = TestProc.actor("nobody");
    assertThat(query(unknown))
        .isEqualTo(
            new IntrospectReply.NotFound(
                unknown, unknown + " is not known on proc " + TestProc.ID));
  }

  @Test
  @DisplayName("PA-16, PA-18: the agent is listed among the actors and can be queried")
  void theAgentIsAmongTheChildren() {
    assertThat(query(AGENT))
        .isEqualTo(
            new IntrospectReply.ActorNode(
                new ActorInfo(
                    AGENT,
                    "mesh agent",
                    new Status.Running(),
                    Optional.empty(),
                    Optional.empty(),
                    proc.fixture.now())));
    assertThat(TestProc.expectSpawnError(proc.spawn(/* type= */ "worker", "proc_agent")))
        .contains("the name is in use");
  }

  @Test
  @DisplayName("PA-16: a query shows an actor that was started directly on the proc")
  void showsAnActorThatWasStartedDirectly() {
    assertThat(((ProcNode) query(TestProc.ID)).children()).containsExactly(AGENT);

    Waiting.get(proc.local().spawn("extra", Worker.Order.class, Behaviors.empty()));

    ProcNode after = (ProcNode) query(TestProc.ID);
    assertThat(after.children()).containsExactly(AGENT, TestProc.actor("extra"));
    assertThat(query(TestProc.actor("extra"))).isInstanceOf(IntrospectReply.ActorNode.class);
  }

  @Test
  @DisplayName("PA-16: queries show the children that an actor spawns itself, until they stop")
  void showsTheLiveChildrenOfAnActor() {
    ActorRef<Task> parent = spawnParent("sieve");
    assertThat(info("sieve").children()).isEmpty();

    spawnChildren(parent, List.of("three", "five"));

    ActorChildren both = new ActorChildren(/* count= */ 2, List.of("five", "three"));
    assertThat(info("sieve").children()).contains(both);
    assertThat(snapshot().actors().get(0).children()).contains(both);
    assertThat(((ProcNode) query(TestProc.ID)).childrenOfActors())
        .contains(Map.of(TestProc.actor("sieve"), both));

    parent.tell(context -> context.stop(context.getChild("five").orElseThrow()));

    ActorChildren rest = new ActorChildren(/* count= */ 1, List.of("three"));
    Waiting.untilAsserted(() -> assertThat(info("sieve").children()).contains(rest));
  }

  @Test
  @DisplayName("PA-16: a query shows a child while the handler that has spawned it is blocked")
  void showsTheChildrenOfABlockedActor() {
    CountDownLatch spawned = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    spawnParent("sieve")
        .tell(context -> {
          context.spawn(Behaviors.empty(), "three");
          spawned.countDown();
          Waiting.await(released);
        });
    Waiting.await(spawned);

    ActorInfo blocked = info("sieve");
    released.countDown();

    assertThat(blocked.children()).contains(new ActorChildren(/* count= */ 1, List.of("three")));
  }

  @Test
  @DisplayName("PA-16: replies count all children of an actor, and fit one message")
  void listsALimitedNumberOfChildren() {
    List<String> names = IntStream.range(0, 25).mapToObj(i -> i + "x".repeat(200)).toList();
    for (int i = 0; i < ProcSnapshot.MAX_ACTORS; i++) {
      spawnChildren(spawnParent("sieve" + i), names);
    }

    ActorChildren children = info("sieve0").children().orElseThrow();
    assertThat(children.count()).isEqualTo(25);
    assertThat(children.names()).hasSize(20).startsWith("0" + "x".repeat(56) + "...");
    ProcNode node = (ProcNode) query(TestProc.ID);
    assertThat(node.childrenOfActors().orElseThrow()).hasSize(ProcNode.MAX_PARENTS);
    long limit =
        kit.system().settings().config().getBytes("akka.remote.artery.advanced.maximum-frame-size");
    assertThat(proc.codec.encode(node).size()).isLessThan(limit);
    assertThat(proc.codec.encode(snapshot()).size()).isLessThan(limit);
  }

  @Test
  @DisplayName("PA-19: 200 rounds of spawn and stop complete while another thread queries the proc")
  void concurrentQueriesDoNotStallSpawnsAndStops() {
    AtomicBoolean done = new AtomicBoolean();
    CountDownLatch querying = new CountDownLatch(1);
    TestProbe<IntrospectReply> client = proc.probe(IntrospectReply.class);
    Runnable queryUntilDone =
        () -> {
          while (!done.get()) {
            proc.agent.tell(new IntrospectMessage.Query(TestProc.ID, client.getRef()));
            assertThat(client.expectMessageClass(ProcNode.class).actorCount()).isBetween(1, 2);
            querying.countDown();
          }
        };
    CompletableFuture<Void> queries =
        CompletableFuture.runAsync(queryUntilDone, task -> new Thread(task).start());

    try {
      Waiting.await(querying);
      for (int round = 0; round < 200; round++) {
        ActorId actor = TestProc.actor("churn" + round);
        spawnChildren(spawnParent(actor.name()), List.of("a", "b"));
        proc.stopActor(actor, Waiting.LIMIT).expectMessage(new StopActorResult.Success(actor));
      }
    } finally {
      done.set(true);
    }

    Waiting.get(queries);
    ProcNode after = (ProcNode) query(TestProc.ID);
    assertThat(after.actorCount()).isEqualTo(1);
    assertThat(after.childrenOfActors()).isEmpty();
  }

  /** Code that an actor runs with its context. */
  private interface Task {
    void run(ActorContext<Task> context);
  }

  private ActorRef<Task> spawnParent(String name) {
    Behavior<Task> behavior =
        Behaviors.receive((context, task) -> {
          task.run(context);
          return Behaviors.same();
        });
    return Waiting.get(proc.local().spawn(name, Task.class, behavior));
  }

  private static void spawnChildren(ActorRef<Task> parent, List<String> names) {
    CountDownLatch spawned = new CountDownLatch(1);
    parent.tell(context -> {
      names.forEach(name -> context.spawn(Behaviors.empty(), name));
      spawned.countDown();
    });
    Waiting.await(spawned);
  }

  private ActorInfo info(String name) {
    return ((IntrospectReply.ActorNode) query(TestProc.actor(name))).info();
  }

  private ProcSnapshot snapshot() {
    TestProbe<ProcSnapshot> caller = proc.probe(ProcSnapshot.class);
    proc.agent.tell(new ProcMessage.Snapshot(caller.getRef()));
    return caller.receiveMessage();
  }

  private void spawnWorkerThatFails(String name) {
    proc.spawnWorker(name).tell(new Worker.Throw(new IllegalStateException("on fire")));
    Waiting.untilAsserted(
        () -> assertThat(proc.runningActors()).doesNotContain(TestProc.actor(name)));
  }

  private IntrospectReply query(MeshName name) {
    TestProbe<IntrospectReply> caller = proc.probe(IntrospectReply.class);
    proc.agent.tell(new IntrospectMessage.Query(name, caller.getRef()));
    return caller.receiveMessage();
  }
}
