package io.rankmesh.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Ownership;
import io.rankmesh.WorldSpec;
import io.rankmesh.chaos.check.Verdict;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.it.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random restarts, moves and drains of a JVM world and a LOCAL world under traffic. The facts and
 * the logs of the nodes stay in {@code target/operations}.
 */
@Tag("faults")
class OperationsIT {
  private static final long SEED = Long.getLong("operations.seed", 1);
  private static final int ROUNDS = Integer.getInteger("operations.rounds", 4);

  @Test
  @DisplayName("SA-26: planned changes that overlap leave no outcome unknown, and are no failures")
  void plannedChangesLoseNothing() throws IOException {
    assertThat(run(false).counts().takenAlong()).isZero();
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "SA-26: planned changes converge while ranks, hosts, the control plane and"
          + " clients are killed; each message is delivered once or returned")
  void changesConvergeDespiteKills() throws IOException {
    run(true);
  }

  private static Verdict run(boolean kills) throws IOException {
    Path parent = Files.createDirectories(Path.of("target/operations").toAbsolutePath());
    Path run = Files.createTempDirectory(parent, "seed-" + SEED + (kills ? "-kills-" : "-"));
    System.out.println("the files are in " + run);
    // Planned changes count against no limit, so one restart is enough without kills.
    int limit = kills ? 1000 : 1;
    Duration window = Duration.ofHours(1);
    Ownership ownership = Ownership.restartOnFailure(limit, window);
    WorldSpec jvm =
        WorldSpec.named("jvm")
            .withShape(Rounds.ROW + "=3")
            .withProcsPerHost(3)
            .withSharedJvms(2) // the last rank has its own
            .withRespawn(limit, window);
    WorldSpec local =
        WorldSpec.named("local")
            .withShape(Rounds.ROW + "=2,column=2")
            .withProcsPerHost(4)
            .withLocalProcs()
            .withRespawn(limit, window);

    try (Nodes nodes = new Nodes(kills ? 3 : 1, run)) {
      nodes.start();
      try (Client client = Client.of(nodes.seed());
          CountedTraffic toJvm = new CountedTraffic(client.world(jvm), ownership, run);
          CountedTraffic toLocal = new CountedTraffic(client.world(local), ownership, run)) {
        Rounds rounds = new Rounds(nodes, client, List.of(toJvm, toLocal), FactLog.open(run), SEED);
        rounds.play(ROUNDS, kills);
        toJvm.finish();
        toLocal.finish();
        System.out.println("operations: " + rounds.counts());
        assertThat(rounds.counts().keySet()).anyMatch(outcome -> outcome.endsWith(" done"));
      } finally {
        System.out.println(CountedTraffic.judge(run).text());
      }
    }
    Verdict verdict = CountedTraffic.judge(run);
    assertThat(verdict.passed()).as(verdict::text).isTrue();
    return verdict;
  }
}
