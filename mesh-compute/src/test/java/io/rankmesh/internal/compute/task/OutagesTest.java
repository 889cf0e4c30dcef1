package io.rankmesh.internal.compute.task;

import static io.rankmesh.internal.compute.job.WorldCopy.KILLED;
import static io.rankmesh.internal.compute.job.WorldCopy.PROCS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.compute.job.WorldCopy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Unless a test says otherwise, the map has one worker, on the first rank. */
class OutagesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final WorldCopy world = new WorldCopy();
  private final Outages outages = new Outages(PROCS.subList(0, 1), PATIENCE);

  @Test
  void givesUpAnUnavailableWorkerOnlyWhenOneOutageHasOutlastedItsPatience() {
    long patience = PATIENCE.toNanos();
    outages.onFailure(0, "unreachable", true, 0);
    outages.onReply(0);

    outages.onFailure(0, "unreachable", true, patience);
    outages.onFailure(0, "unreachable", true, 2 * patience - 1);
    assertThat(outages.deadEnd(world.state())).isEmpty();

    outages.onFailure(0, "unreachable", true, 2 * patience);
    assertThat(outages.deadEnd(world.state())).isPresent();
  }

  @Test
  void spawnsAWorkerOnceWhenTheCopyShowsItsRankAgain() {
    outages.onFailure(0, "stopped on request", true, 0);
    outages.observe(world.set(0, new ProcHealth.Restarting()));
    outages.onDue(0);
    assertThat(outages.takeDue(world.state())).isEmpty();
    assertThat(outages.deadEnd(world.state())).isEmpty();

    outages.observe(world.replace(0));

    assertThat(outages.takeDue(world.state())).containsExactly(0);
    assertThat(outages.takeDue(world.state())).isEmpty();
  }

  @Test
  void keepsTheFirstRefusalUntilTheProcIsReplaced() {
    for (String cause : new String[] {"the type is unknown", "later", "later"}) {
      outages.onFailure(0, cause, false, 0);
    }
    outages.onDue(0);
    assertThat(outages.deadEnd(world.state()).orElseThrow()).contains("the type is unknown");
    assertThat(outages.takeDue(world.state())).isEmpty();

    outages.observe(world.replace(0));

    assertThat(outages.takeDue(world.state())).containsExactly(0);
  }

  @Test
  void namesTheLossWithoutRespawnEvenIfTheWorkerEndedBeforeItsProc() {
    outages.onFailure(0, "its actor has terminated", false, 0);

    outages.observe(world.set(0, KILLED));

    assertThat(outages.deadEnd(world.state()).orElseThrow()).contains("signal 9", "withRespawn");
  }

  @Test
  void continuesWhileOneRankMayReturn() {
    Outages ofBoth = new Outages(PROCS, PATIENCE);
    ofBoth.onFailure(0, "killed", true, 0);
    ofBoth.onFailure(1, "unreachable", true, 0);
    ofBoth.observe(world.set(0, KILLED));

    assertThat(ofBoth.deadEnd(world.state())).isEmpty();
  }
}
