package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.NodeUnreachable;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.FailureCause.TimedOut;
import io.rankmesh.actor.FailureCause.Unknown;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.link.FailingLinks;
import io.rankmesh.internal.proc.CastWorld.Heard;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Casts to a node that is lost. The odd ranks run on that node. */
class LostCastsTest {
  private final CountDownLatch released = new CountDownLatch(1);
  private TestNode here;
  private TestNode there;
  private CastWorld world;
  private TestProbe<Heard> three;

  /** Starts two nodes with these settings, and a listener on rank 3. */
  private void start(String... settings) {
    here = new TestNode(settings);
    there = new TestNode(settings);
    world = new CastWorld(here, there);
    three = world.listen(3, Integer.class);
  }

  @AfterEach
  void stopNodes() {
    released.countDown();
    here.close();
    there.close();
  }

  @Test
  @DisplayName("RT-5: casts in a mailbox on an ended node are returned as unknown for that member")
  void castsInAMailboxAreReturnedAsUnknown() {
    start();
    stick(1);
    castAndWait(10);

    here.links.ended(there.uid());

    assertThat(reasons(9)).containsOnly(new Unknown());
  }

  @Test
  @DisplayName("RT-5: a cast that was returned because its node was removed is not handled later")
  void returnedCastsAreNotHandledLater() {
    start(TestNode.SHORT_ECHO_TTL);
    TestProbe<Heard> stuck = stick(1);
    castAndWait(10);

    here.links.removed(there.uid());
    List<FailureCause> back = reasons(9);
    released.countDown();

    assertThat(back).containsOnly(new Unknown());
    world.procs.get(1).client().send(actor(1), 10);
    assertThat(stuck.receiveMessage().message()).isEqualTo(0); // this cast had already begun
    assertThat(stuck.receiveMessage().message()).isEqualTo(10);
    world.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @Tag("slow")
  @DisplayName("RT-5: a cast that was returned because its link has failed is not handled later")
  void castsOfAFailedLinkAreNotHandledLater() {
    start("mesh.link.advanced.echo-ttl = 2s");
    TestProbe<Heard> stuck = stick(1);
    castAndWait(10);

    FailingLinks.fail(here.links, there.address());
    List<FailureCause> back = reasons(9);
    released.countDown();

    assertThat(back).containsOnly(new Unknown());
    world.procs.get(1).client().send(actor(1), 10);
    assertThat(stuck.receiveMessage().message()).isEqualTo(0); // this cast had already begun
    assertThat(stuck.receiveMessage().message()).isEqualTo(10);
    world.caster.cast(world.of(1), 11);
    assertThat(stuck.receiveMessage().message()).isEqualTo(11);
  }

  @Test
  @DisplayName("RT-5: casts to a lost node are returned, and the other members receive them")
  void castsToALostNodeAreReturned() {
    start(TestNode.SHORT_TIMEOUT);
    TestProbe<Heard> zero = world.listen(0, Integer.class);
    TestProbe<Heard> two = world.listen(2, Integer.class);
    there.close();

    for (int i = 0; i < 100; i++) {
      world.caster.cast(world.all(), i);
    }

    assertThat(reasons(200))
        .hasOnlyElementsOfTypes(TimedOut.class, Unknown.class, NodeUnreachable.class);
    for (int i = 0; i < 100; i++) {
      assertThat(zero.receiveMessage().message()).isEqualTo(i);
      assertThat(two.receiveMessage().message()).isEqualTo(i);
    }
    world.returned.expectNoMessage(Duration.ZERO);
    here.awaitRest();
  }

  @Test
  @DisplayName("RT-5: casts in the mailbox of an ended actor are returned for that actor only")
  void castsToAnEndedActorAreReturned() {
    start();
    world.spawn(
        1,
        Integer.class,
        ports ->
            Behaviors.receiveMessage(number -> {
              Waiting.await(released);
              return Behaviors.stopped();
            }));
    castAndWait(10);

    released.countDown();

    assertThat(reasons(9)).containsOnly(new NoSuchName(actor(1)));
    Waiting.untilAsserted(
        () -> assertThat(here.statsOf(there).orElseThrow().begun()).isEqualTo(11));
    world.awaitRest();
  }

  @Test
  @DisplayName("RT-5: a member that was reported is not reported again when its node ends")
  void aReportedMemberIsNotReportedAgain() {
    start();
    stick(1);
    Map<Integer, Long> members = Map.of(1, 1L, 3, 2L); // 3 runs as 1
    world.caster.cast(world.of(members), 0);
    world.caster.cast(world.of(members), 1);
    assertThat(reasons(2)).hasOnlyElementsOfTypes(StaleIncarnation.class);
    here.awaitInMailboxes(there, 1);

    here.links.ended(there.uid());

    assertThat(world.awaitReturned(1)).containsExactly(Map.entry(1, new Unknown()));
    here.awaitOutcomes();
    world.returned.expectNoMessage(Duration.ZERO);
  }

  /** Starts an actor that handles its first message until it is released. */
  private TestProbe<Heard> stick(int rank) {
    TestProbe<Heard> heard = here.probe(Heard.class);
    world.spawn(
        rank,
        Integer.class,
        ports ->
            Behaviors.receiveMessage(number -> {
              Waiting.await(released);
              heard.getRef().tell(new Heard(rank, number, ports.currentCast()));
              return Behaviors.same();
            }));
    return heard;
  }

  /**
   * Casts to rank 1, which is blocked by the first message, and to rank 3. Waits until the casts
   * have arrived.
   */
  private void castAndWait(int count) {
    for (int i = 0; i < count; i++) {
      world.caster.cast(world.of(1, 3), i);
    }
    three.receiveSeveralMessages(count);
    here.awaitInMailboxes(there, count - 1);
  }

  private ActorId actor(int rank) {
    return world.id.proc(rank).actor(CastWorld.ACTOR, 0);
  }

  private List<FailureCause> reasons(int count) {
    return world.returned.receiveSeveralMessages(count).stream().map(Undeliverable::cause).toList();
  }
}
