package io.rankmesh.internal.controlplane.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeRecord;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  private static final long HALF_AN_HOUR = Duration.ofMinutes(30).toMillis();
  private static final RankSet RANKS = RankSet.range(0, 1);
  private static final Optional<Progress> REACHED = Optional.of(new Progress.Reached(RANKS));

  private final ChangeLog log = new ChangeLog(() -> {});

  @Test
  void aFinishedChangeIsForgottenAfterHalfAnHour() {
    LongStream.range(0, 20).forEach(millis -> add(millis, REACHED));

    add(HALF_AN_HOUR, REACHED);

    assertThat(log.outcome(0)).isEmpty();
    assertThat(log.outcome(1)).isEqualTo(REACHED);
  }

  @Test
  void changesInProgressAndTheLatestOnesAreKeptAtAnyAge() {
    add(0, Optional.empty());

    LongStream.rangeClosed(1, 20).forEach(step -> add(step * HALF_AN_HOUR, REACHED));

    assertThat(log.withId("change-0")).isPresent();
    assertThat(log.toRecord()).hasSize(16);
  }

  private void add(long millis, Optional<Progress> outcome) {
    Change restart = new Change.Restart(new WorldRef(new WorldId("train"), WorldUid.NONE), RANKS);
    log.add(new ChangeRecord("change-" + millis, millis, restart, RANKS, outcome));
  }
}
