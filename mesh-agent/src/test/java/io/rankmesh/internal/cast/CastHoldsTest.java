package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.actor.UndeliverableReason.SenderTerminated;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Caster.Tracking;
import io.rankmesh.internal.link.core.Holds.Gone;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ValueOverlay;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Casts to a member on this node, whose mailbox the test controls. */
class CastHoldsTest implements Locator {
  private static final ActorId MEMBER = ActorId.parse("train[0].worker[0]");

  private final ActorTestKit kit = TestKits.create(ConfigFactory.empty());
  private final Casts casts = Casts.get(kit.system());
  private final Queue<UndeliverableReason> returned = new ConcurrentLinkedQueue<>();
  private final Caster caster = casts.caster(back -> returned.add(back.reason()));
  private volatile Running proc;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  @DisplayName("AM-50: a cast to the successor waits for those in flight to its predecessor")
  void noCastOvertakes() {
    TestRank old = start(1);
    caster.cast(tracked(), "first");
    old.refusal = Optional.of(new Restarting(MEMBER));
    casts.links.handOver(MEMBER.owner(), 1, Set.of(MEMBER.name()));
    TestRank successor = start(2);

    caster.cast(tracked(), "second");
    old.end();

    Waiting.until("both casts", () -> successor.waiting() == 2);
    successor.handleAll();
    assertThat(successor.handled).containsExactly("first", "second");
    assertThat(returned).isEmpty();
  }

  @Test
  @DisplayName("AM-50: a member that has rejected a sender accepts it again only after its probe")
  void rejectsUntilProbed() {
    TestRank successor = start(1);
    successor.refusal = Optional.of(new Restarting(MEMBER));
    caster.cast(member(MEMBER.name(), 0), "before the opening");
    successor.refusal = Optional.empty();

    caster.cast(member(MEMBER.name(), 0), "after the opening");
    assertThat(returned).containsExactly(new Restarting(MEMBER), new Restarting(MEMBER));

    caster.cast(tracked(), "held");
    Waiting.until("the cast", () -> successor.waiting() == 1);
  }

  @Test
  @Tag("faults")
  @DisplayName("AM-52: held casts are returned when their ActorSystem terminates")
  void terminationReturnsHeldCasts() {
    start(1).refusal = Optional.of(new Restarting(MEMBER));
    caster.cast(tracked(), "rejected");
    caster.cast(tracked(), "held");
    assertThat(returned).isEmpty();

    kit.shutdownTestKit();

    assertThat(returned).containsExactly(new SenderTerminated(), new SenderTerminated());
  }

  @Test
  @DisplayName("AM-50: a cast in the mailbox of a failed actor does not follow later ones")
  void returnsTheMailboxOfAFailedActor() {
    TestRank failed = start(1);
    caster.cast(tracked(), "first");
    TestRank successor = start(1);
    successor.missing = Optional.of(new Restarting(MEMBER)); // as a proc with a successor does

    failed.end();
    caster.cast(tracked(), "second");

    Waiting.until("an outcome", () -> returned.size() + successor.waiting() == 2);
    successor.handleAll();
    assertThat(successor.handled).containsExactly("second");
    assertThat(returned).containsExactly(new NoSuchName(MEMBER));
  }

  @Test
  @Tag("faults")
  @DisplayName("AM-52: a held scatter keeps only the messages that are held")
  void freesDeliveredMessages() {
    start(1).refusal = Optional.of(new Restarting(MEMBER));
    TestRank other = new TestRank(MEMBER.world().proc(1), MEMBER.name());
    casts.links.add(other);
    NodeMembers both = new NodeMembers(casts.self(), ValueOverlay.filled(IntStream.of(0, 1), 1L));
    Group group =
        new Group(
            MEMBER.world(), MEMBER.name(), Optional.empty(), List.of(both), tracked().tracking());

    SentCast scatter = caster.deliverEach(group, rank -> "for " + rank);
    other.handleAll();

    assertThat(scatter.sizeBytes(0)).isPositive();
    assertThat(scatter.sizeBytes(1)).isZero();
  }

  @Test
  @DisplayName("AM-50: a handle that does not know a rank ends no hold of it")
  void ignoresTheLocatorOfAnotherHandle() {
    TestRank member = start(1);
    caster.cast(tracked(), "first");
    Locator smaller =
        new Locator() {
          @Override
          public Gone locate(int rank) {
            return new Gone(new NoSuchName(MEMBER.owner()));
          }

          @Override
          public Group member(String actor, int rank) {
            return CastHoldsTest.this.member(actor, rank);
          }
        };
    caster.cast(
        member(MEMBER.name(), 0).with(new Tracking(smaller, 0, Optional.empty())), "second");

    member.handleNext();

    Waiting.until("an outcome", () -> returned.size() + member.waiting() == 1);
    assertThat(returned).isEmpty();
  }

  private TestRank start(long incarnation) {
    TestRank rank = new TestRank(MEMBER.owner(), MEMBER.name(), incarnation);
    casts.links.add(rank);
    proc = new Running(casts.self(), incarnation);
    return rank;
  }

  private Group tracked() {
    return member(MEMBER.name(), 0).with(new Tracking(this, proc.incarnation(), Optional.empty()));
  }

  @Override
  public Running locate(int rank) {
    return proc;
  }

  @Override
  public Group member(String actor, int rank) {
    return new Group(MEMBER.world(), actor, Optional.empty(), List.of(Part.branchTo(proc, rank)));
  }
}
