package io.rankmesh.internal.launch;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a {@link LocalMesh} how many hosts its worlds need. Worlds share hosts. */
final class HostsOnDemand {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMesh.class);

  /** Delay of the next check after a failure, or while a world lacks even its first host. */
  private static final Duration RETRY = Duration.ofMillis(100);

  private final Mesh mesh;
  private final IntConsumer growTo;

  /**
   * Creates an instance that does nothing until {@link #start} is called.
   *
   * @param growTo starts hosts until there are this many; may block
   */
  HostsOnDemand(Mesh mesh, IntConsumer growTo) {
    this.mesh = mesh;
    this.growTo = growTo;
  }

  void start() {
    mesh.events(SnapshotFilter.all(), this::onEvent)
        .thenCompose(EventSubscription::whenTerminated)
        .whenComplete((done, failure) -> retryIfFailed(this::start, failure));
  }

  private void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.Current || event instanceof WorldEvent.Created) {
      check();
    }
  }

  private void check() {
    mesh.snapshot(SnapshotFilter.all())
        .thenAcceptAsync(this::onState, task -> new Thread(task, "mesh-new-hosts").start())
        .whenComplete((done, failure) -> retryIfFailed(this::check, failure));
  }

  /**
   * Repeats a failed request after a delay, unless the mesh has terminated by then. Requests also
   * fail during termination, which the mesh may report only a moment later.
   */
  private void retryIfFailed(Runnable request, @Nullable Throwable failure) {
    if (failure != null) {
      AwakeClock.after(RETRY)
          .thenRun(() -> {
            if (!mesh.whenTerminated().isDone()) {
              LOG.warn("asking again which hosts are needed: {}", Throwables.message(failure));
              request.run();
            }
          });
    }
  }

  private void onState(SystemSnapshot state) {
    try {
      for (WorldSnapshot world : state.worlds()) {
        if (!world.hosts().isEmpty()) {
          growTo.accept(hostsFor(world));
        } else if (!world.pending().isEmpty()) {
          AwakeClock.after(RETRY).thenRun(this::check);
          return;
        }
      }
    } catch (Throwable e) {
      LOG.error("can't start another host in this JVM", Throwables.readable(e));
    }
  }

  /**
   * Returns the number of hosts that a world needs. The estimate assumes that each further host
   * gets as many ranks as the fullest host has.
   */
  private static int hostsFor(WorldSnapshot world) {
    IntSummaryStatistics ranks =
        world.hosts().stream().map(HostInfo::ranks).mapToInt(RankSet::size).summaryStatistics();
    long unplaced = world.ranks().size() - ranks.getSum();
    int perHost = Math.max(1, ranks.getMax());
    return world.hosts().size() + (int) ((unplaced + perHost - 1) / perHost);
  }
}
