package io.rankmesh.internal.view;

import static io.rankmesh.internal.view.Scenes.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** When an open overview reads stacks, and what it shows of them. */
class LatestStacksTest {
  private static final WorldStacks FINE = stacks(new Activity.Other("has no actors", false));
  private static final WorldStacks SILENT = stacks(new Activity.Other("does not respond", true));

  private final List<CompletableFuture<WorldStacks>> requests = new ArrayList<>();
  private long now;
  private WorldSnapshot world = world(1, 1, 1);
  private final LatestStacks latest =
      new LatestStacks(
          id -> {
            requests.add(new CompletableFuture<>());
            return requests.getLast();
          },
          Duration.ofDays(1),
          () -> now);

  private static WorldStacks stacks(Activity ofRank2) {
    return new WorldStacks(
        TRAIN,
        List.of(
            new RankActivity(RankSet.range(2, 3), ofRank2),
            new RankActivity(RankSet.range(0, 2), new Activity.Other("is fine", false))),
        List.of());
  }

  private static WorldSnapshot world(int... starts) {
    WorldSnapshot like = Scenes.UNHEALTHY;
    List<ProcInfo> procs =
        IntStream.range(0, starts.length)
            .mapToObj(rank ->
                new ProcInfo(
                    TRAIN.proc(rank),
                    new Incarnation(starts[rank], 1),
                    Scenes.NODE,
                    1,
                    like.procs().get(0).address(),
                    like.labels(),
                    new ProcHealth.Alive(),
                    Optional.empty(),
                    List.of()))
            .toList();
    return like.with(like.hosts(), procs, List.of());
  }

  private CompletableFuture<Map<WorldId, WorldStacks>> readAt(int second) {
    now = Duration.ofSeconds(second).toNanos();
    return latest.read(List.of(world));
  }

  /** Refreshes the view, replies if it asks, and returns the outliers that it then shows. */
  private List<Outlier> outliersAt(int second, WorldStacks reply) {
    readAt(second);
    requests.forEach(request -> request.complete(reply));
    return Outlier.of(readAt(second).join().get(TRAIN));
  }

  private void assertWaitsForStacksAt(int second, WorldStacks reply) {
    CompletableFuture<Map<WorldId, WorldStacks>> view = readAt(second);
    requests.forEach(request -> request.complete(reply));
    assertThat(view.join()).containsEntry(TRAIN, reply);
  }

  @Test
  @DisplayName("a view waits for first stacks, and for those that replace stale ones")
  void waitsIfItHasNoCurrentStacks() {
    assertWaitsForStacksAt(0, FINE);
    assertWaitsForStacksAt(600, stacks(new Activity.Other("is later", false)));
    world = world(2, 2, 2);
    assertWaitsForStacksAt(601, FINE);
  }

  @Test
  @DisplayName("a first read is repeated after 5 s, and then every 30 s")
  void readsTwiceAndThenRarely() {
    IntStream.range(0, 65).forEach(second -> outliersAt(second, FINE));
    assertThat(requests).hasSize(3);

    assertThat(readAt(65)).isCompletedWithValue(Map.of(TRAIN, FINE));
    assertThat(requests).hasSize(4);
  }

  @Test
  @DisplayName("stacks stay visible while the next read waits 25 s for a silent host")
  void keepsStacksDuringASlowRead() {
    outliersAt(0, FINE);
    outliersAt(5, FINE);
    readAt(35);

    assertThat(readAt(60)).isCompletedWithValue(Map.of(TRAIN, FINE));
  }

  @Test
  @DisplayName("a client that polls rarely also sees an unresponsive rank")
  void confirmsSilenceAfterALongPause() {
    assertThat(outliersAt(0, SILENT)).isEmpty();
    assertThat(outliersAt(600, SILENT)).hasSize(1);
  }

  @Test
  @DisplayName("a failed read keeps the outliers, and is retried by the next refresh")
  void keepsTheStacksIfAReadFails() {
    outliersAt(0, SILENT);
    outliersAt(5, SILENT);
    readAt(35);
    requests.get(2).completeExceptionally(new IllegalStateException("no control plane"));

    assertThat(Outlier.of(readAt(36).join().get(TRAIN))).hasSize(1);
    assertThat(requests).hasSize(4);
  }

  @Test
  @DisplayName("a rank is an outlier after two missed replies in a row, until it restarts")
  void confirmsSilence() {
    outliersAt(0, FINE);
    outliersAt(5, FINE);
    assertThat(outliersAt(35, SILENT)).isEmpty();
    assertThat(outliersAt(40, FINE)).isEmpty();
    assertThat(outliersAt(70, SILENT)).isEmpty();
    assertThat(outliersAt(75, SILENT)).hasSize(1);

    world = world(1, 1, 2);
    assertThat(outliersAt(76, SILENT)).isEmpty();
    assertThat(outliersAt(105, SILENT)).isEmpty();
    assertThat(outliersAt(110, SILENT)).hasSize(1);
  }
}
