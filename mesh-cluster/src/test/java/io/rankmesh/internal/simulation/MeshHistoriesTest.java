package io.rankmesh.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random histories of a whole mesh, with the real decisions of formation, downing, leases and the
 * store. Akka Cluster, the network, the disks and the actors are models. No rank may run twice, no
 * two takeovers may complete with one epoch, and no acknowledged change may be lost. When the
 * faults have ended, a majority of intact stores must serve within {@link
 * History#RECOVERY_SECONDS}.
 *
 * <p>{@code -Dmesh.history.seed=7} runs only that history.
 */
class MeshHistoriesTest {
  @Test
  @DisplayName("SY-3, SY-8, SA-19, SA-27: no rank runs twice, no change is lost, a majority serves")
  void staysSafeAndServesAgain() {
    Long seed = Long.getLong("mesh.history.seed");
    if (seed != null) {
      run(LongStream.of(seed));
      return;
    }
    // Few histories fit into seconds. These include every kind of fault.
    assertThat(run(LongStream.of(33, 41, 43)))
        .contains("node crash", "host crash", "new address", "power cut", "partition")
        .contains("empty store", "replaced store returns", "wrong --nodes", "rival takeovers")
        .contains("restore", "old node survives", "lost for good", "replaced");
  }

  @Test
  @Tag("nightly")
  @DisplayName("SY-3, SY-8, SA-19, SA-27: the same holds in many histories")
  void staysSafeAndServesInManyHistories() {
    assertThat(run(LongStream.range(0, 800)))
        .contains("store of an old mesh", "refused", "dismissed", "abandoned");
  }

  /** Returns the kinds of events that have occurred. */
  private static Set<String> run(LongStream seeds) {
    Set<String> seen = new TreeSet<>();
    for (long seed : seeds.toArray()) {
      History history = new History(seed);
      try {
        history.run();
      } catch (AssertionError | RuntimeException e) {
        String events = String.join("\n", history.mesh.events);
        throw new AssertionError("seed " + seed + ": " + e + "\n" + events, e);
      }
      history.mesh.events.forEach(event -> seen.add(event.substring(0, event.indexOf(':'))));
    }
    return seen;
  }
}
