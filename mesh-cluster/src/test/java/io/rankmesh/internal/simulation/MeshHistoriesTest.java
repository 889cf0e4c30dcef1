package io.rankmesh.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random histories of a whole mesh, with the real decisions of formation, downing, leases and the
 * store. Akka Cluster, the network, the disks and the actors are models. No rank may run twice, no
 * two takeovers may complete with one epoch, and no acknowledged change may be lost. Within {@link
 * History#RECOVERY} after the last fault, a mesh with most of its stores must serve, admit a host
 * and run all ranks. After the ordinary work of an autoscaler, it has {@link
 * History#SHORT_RECOVERY}.
 *
 * <p>{@code -Dmesh.history.seed=7} runs only that history.
 */
class MeshHistoriesTest {
  private static final Long SEED = Long.getLong("mesh.history.seed");

  @Test
  @DisplayName(
      "SY-3, SY-8, SA-19, SA-27: no rank runs twice, no change is lost, and every wait ends")
  void staysSafeAndRecovers() {
    // Few histories fit into seconds. These include every kind of fault.
    assertThat(run(LongStream.of(0, 7, 9, 10, 18, 19, 25, 48, 49, 55), false))
        .contains("node crash", "host crash", "new address", "power cut", "partition")
        .contains("empty store", "replaced store returns", "wrong --nodes", "rival takeovers")
        .contains("restore", "old node survives", "lost for good", "replaced")
        .contains("orderly stop", "vanished", "most hosts lost", "not admitted", "dismissed");
  }

  @Test
  @DisplayName("SY-3, SA-19: the same holds for the nodes that an application embeds")
  void staysSafeAndRecoversInAnApplication() {
    assertThat(run(LongStream.range(0, 16), true))
        .contains("node crash", "new address", "power cut", "partition", "rival takeovers")
        .contains("orderly stop", "vanished", "minority", "replaced")
        .contains("resized", "without the oldest", "new mesh");
  }

  @Test
  @DisplayName(
      "SY-3: hosts that were removed do not replace a rank when the control plane restarts on their side")
  void aRemovedSideDownsNobody() {
    LongStream.range(0, 3).forEach(seed -> new History(seed, false).runOnTheRemovedSide());
  }

  @ParameterizedTest
  @Tag("nightly")
  @DisplayName("SY-3, SY-8, SA-19, SA-27: the same holds in many histories")
  @ValueSource(booleans = {false, true})
  void staysSafeAndRecoversInManyHistories(boolean isEmbedded) {
    assertThat(run(LongStream.range(0, 800), isEmbedded)).contains("recovered");
  }

  /** Returns the kinds of events that have occurred. */
  private static Set<String> run(LongStream seeds, boolean isEmbedded) {
    if (SEED != null) {
      run(SEED, isEmbedded);
      Assumptions.abort("only seed " + SEED + " has run");
    }
    Set<String> seen = new TreeSet<>();
    for (long seed : seeds.toArray()) {
      run(seed, isEmbedded).forEach(event -> seen.add(event.substring(0, event.indexOf(':'))));
    }
    return seen;
  }

  private static List<String> run(long seed, boolean isEmbedded) {
    History history = new History(seed, isEmbedded);
    try {
      history.run();
    } catch (AssertionError | RuntimeException e) {
      String events = String.join("\n", history.mesh.events);
      throw new AssertionError("seed " + seed + ": " + e + "\n" + events, e);
    }
    return history.mesh.events;
  }
}
