package io.rankmesh.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.messaging.OngoingWork.Piece;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OngoingWorkTest {
  private static final long MEMORY = Duration.ofMinutes(5).toNanos();

  private final OngoingWork work = new OngoingWork(Duration.ofNanos(MEMORY));
  private final Set<Piece> listenedFor = new HashSet<>();

  private Piece abandon(long since, long now) {
    return abandon(work.begin(), since, now);
  }

  private Piece abandon(Piece ask, long since, long now) {
    listenedFor.add(ask);
    ask.abandon(since, now, () -> listenedFor.remove(ask));
    return ask;
  }

  @Test
  void endsWithItsLastPiece() {
    work.begin().end();
    Piece repeated = work.begin();
    Piece last = abandon(/* since= */ 0, /* now= */ 0);
    CompletableFuture<?> ended = work.whenEnded(/* now= */ MEMORY - 1);

    repeated.end();
    repeated.end();
    assertThat(ended).isNotDone();
    last.end();

    assertThat(ended).isDone();
    assertThat(listenedFor).isEmpty();
  }

  @Test
  void anAskThatWasAbandonedLongAgoDoesNotCount() {
    abandon(/* since= */ 0, /* now= */ 0);
    Piece recent = abandon(/* since= */ MEMORY, /* now= */ MEMORY);
    abandon(/* since= */ 0, /* now= */ MEMORY);

    assertThat(listenedFor).containsExactly(recent);
    assertThat(work.whenEnded(/* now= */ 2 * MEMORY)).isDone();
  }

  @Test
  void anAskWhoseCallerStillWaitsCountsAtAnyAge() {
    work.begin();

    assertThat(work.whenEnded(/* now= */ 100 * MEMORY)).isNotDone();
  }

  @Test
  void asksBeyondTheLimitTakeNoMemoryButStillCount() {
    List<Piece> asks =
        Stream.generate(() -> abandon(/* since= */ 0, /* now= */ 0))
            .limit(OngoingWork.MAX_ABANDONED + 3)
            .toList();
    assertThat(listenedFor).hasSize(OngoingWork.MAX_ABANDONED);

    asks.subList(0, OngoingWork.MAX_ABANDONED).forEach(Piece::end);

    assertThat(work.whenEnded(/* now= */ MEMORY - 1)).isNotDone();
    assertThat(work.whenEnded(/* now= */ MEMORY)).isDone();
  }

  @Test
  void aReplyJustBeforeTheTimeoutLeavesNoListener() {
    Piece ask = work.begin();
    ask.end();

    abandon(ask, /* since= */ 0, /* now= */ 0);

    assertThat(listenedFor).isEmpty();
  }

  @Test
  void givingUpLeavesNoListener() {
    abandon(/* since= */ 0, /* now= */ 0);
    Piece later = work.begin();

    work.giveUp();
    abandon(later, /* since= */ 0, /* now= */ 0);

    assertThat(listenedFor).isEmpty();
  }
}
