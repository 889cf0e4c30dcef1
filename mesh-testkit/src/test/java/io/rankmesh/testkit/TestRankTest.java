package io.rankmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.topology.ActorId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class TestRankTest {
  private final TestRank rank = TestRank.of("host=2,gpu=4", 6);
  private final SpawnContext context = rank.context();

  @Test
  void hasTheRankAndPointInTheWorld() {
    assertThat(context.actor()).hasToString("test[6].actor[0]");
    assertThat(context.meshName()).isEqualTo("actor");
    assertThat(context.rank()).isEqualTo(6);
    assertThat(context.worldSize()).isEqualTo(8);
    assertThat(context.point()).hasToString("host=1,gpu=2");
    assertThatExceptionOfType(IndexOutOfBoundsException.class)
        .isThrownBy(() -> TestRank.of("host=2,gpu=4", 8));
  }

  @Test
  void playsACastToASliceOfTheWorld() {
    rank.cast("gpu=2", () -> assertThat(context.currentCast()).map(CastPoint::rank).contains(1));
    rank.cast("", () -> assertThat(context.currentCast()).map(CastPoint::size).contains(8));

    assertThat(context.currentCast()).isEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> rank.cast("gpu=1", () -> {}))
        .withMessage("test[6].actor[0] is at host=1,gpu=2 and does not receive a cast to gpu=1");
  }

  @Test
  void recordsMessagesByName() {
    ActorId next = ActorId.parse("test[7].actor[0]");

    context.ports().send(next, "token");

    assertThat(rank.sent()).containsExactly(new TestRank.Sent(next.inbox(), "token"));
  }

  @Test
  void runsBlockingCodeOnAnotherThread() throws Exception {
    AtomicReference<Thread> thread = new AtomicReference<>();

    context.runtime().runBlocking("loading", () -> thread.set(Thread.currentThread())).get();

    assertThat(thread.get()).isNotNull().isNotSameAs(Thread.currentThread());
  }

  @Test
  void showsProgressUntilItIsWithdrawn() {
    PeerProgress progress = new PeerProgress(Map.of("all", 3L), List.of(), Optional.empty());

    Runnable withdraw = context.runtime().reportProgress(() -> progress);
    assertThat(rank.progress()).containsExactly(progress);

    withdraw.run();
    assertThat(rank.progress()).isEmpty();
  }

  @Test
  void recordsCheckpoints() {
    context.runtime().reportCheckpoint("step 1");
    context.runtime().reportCheckpoint("step 2");

    assertThat(rank.checkpoints()).containsExactly("step 1", "step 2");
  }
}
