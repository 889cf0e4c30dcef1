package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that passes its asks to the test, which plays its pool. */
class SilentMemberTest {
  private static final WorldId SERVICE = new WorldId(CastWorld.ACTOR);

  private final TestNode node =
      new TestNode(
          TestNode.CRASHES,
          "mesh.proc.hang-timeout = 1s, akka.scheduler.implementation = "
              + ManualScheduler.class.getName());
  private final TestProbe<Query> pool = node.probe(Query.class);
  private final TestCaster caster = new TestCaster(node, _ -> {});
  private final Receivers member =
      TestCaster.workers(SERVICE, Optional.empty(), Map.of(0, 1L), _ -> node);
  private final List<State> states = new CopyOnWriteArrayList<>();
  private NodeProc proc;

  record Query(ActorRef<String> replyTo) implements MeshSerializable {}

  @BeforeEach
  void start() {
    ServiceSpec<Object> service =
        ServiceSpec.of(
            SERVICE.name(),
            "part=1",
            Object.class,
            _ ->
                Behaviors.receiveMessage(message -> {
                  if (!(message instanceof Query query)) {
                    throw new IllegalArgumentException("malformed");
                  }
                  pool.ref().tell(query);
                  return Behaviors.same();
                }));
    proc = new NodeProc(node, service, states::add);
    proc.clock = () -> Instant.EPOCH; // so that no handler seems to hang
    proc.join();
    Waiting.until("the member", () -> !states.isEmpty());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  @Tag("slow") // asks time out on the real clock
  @DisplayName("PA-34: a member whose asks all time out is hung, until it answers one, even late")
  void isHungUntilItAnswers() {
    // An ask that expires before its turn is skipped, which leaves the evidence to later ones.
    caster.timeout = Duration.ofMillis(100);
    Waiting.until(
        "the hang",
        () -> {
          caster.ask(member, Query::new);
          check();
          return states.getLast() instanceof State.Hung;
        });
    assertThat(states.getLast()).asString().contains("answering no ask", "Query");
    int changes = states.size();

    caster.cast(member, "bad");
    caster.timeout = TestCaster.TIMEOUT;
    Waiting.get(caster.deliver(member, new Query(node.kit.system().ignoreRef())));
    check();
    assertThat(states).as("after a restart of the member").hasSize(changes);

    pool.receiveMessage().replyTo().tell("late");
    check();
    assertThat(states.getLast()).isInstanceOf(State.Serving.class);
  }

  @Test
  @DisplayName("PA-34: a member is not hung while the callers of its asks still wait")
  void longPollsAreNoHang() {
    caster.ask(member, Query::new);
    caster.ask(member, Query::new);
    pool.receiveSeveralMessages(2);

    check();

    assertThat(states).noneMatch(State.Hung.class::isInstance);
  }

  @Test
  @Tag("slow") // the silence is measured on the real clock
  @DisplayName("PA-34: a member is hung before any timeout if another replica answers its read")
  void isHungIfItsReadIsOvertaken() {
    caster.timeout = Duration.ofHours(1);
    TestCaster.Answers read = caster.ask(member, Query::new);
    pool.receiveMessage();

    read.overtake(member);

    Waiting.until(
        "the hang",
        () -> {
          check();
          return states.getLast() instanceof State.Hung;
        });
  }

  private void check() {
    proc.settle();
    ManualTime.get(node.kit.system()).timePasses(Duration.ofSeconds(1));
    proc.settle();
  }
}
