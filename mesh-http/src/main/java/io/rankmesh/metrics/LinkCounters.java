package io.rankmesh.metrics;

import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.metrics.Metric.Series;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sums the counters of all links. The sums accumulate increments, so they never decrease when a
 * node exits. Not thread-safe.
 */
final class LinkCounters {
  private static final String DELIVERED = "delivered";
  private static final String RETURNED = "returned";
  private static final String LOST = "lost";

  private record Counter(String node, String peer, String result) {}

  private final Map<Series, Double> totals = new HashMap<>();
  private Map<Counter, Long> previous = Map.of();

  LinkCounters() {
    List.of(DELIVERED, RETURNED, LOST).forEach(result -> add(result, 0));
  }

  /** Adds what the counters have grown by since the previous call. */
  void update(MeshLinks links) {
    Set<String> unresponsive = new HashSet<>(links.unresponsive());
    Map<Counter, Long> current = new HashMap<>(previous);
    current.keySet().removeIf(counter -> !unresponsive.contains(counter.node()));
    for (NodeLinks node : links.nodes()) {
      current.put(new Counter(node.node(), "", LOST), node.lost());
      for (LinkStats link : node.links()) {
        current.put(new Counter(node.node(), link.peer(), DELIVERED), link.begun());
        current.put(new Counter(node.node(), link.peer(), RETURNED), link.returnedCount());
      }
    }
    current.forEach((counter, count) -> {
      long before = previous.getOrDefault(counter, 0L);
      boolean wasReset = count < before;
      add(counter.result(), (double) (wasReset ? count : count - before));
    });
    previous = current;
  }

  private void add(String result, double count) {
    totals.merge(Metric.ENVELOPES.with("result", result), count, Double::sum);
  }

  Map<Series, Double> samples() {
    return Map.copyOf(totals);
  }

  /** Returns the gauges of the links. */
  static Map<Series, Double> gauges(MeshLinks links) {
    double waiting =
        links.nodes().stream()
            .flatMap(node -> node.links().stream())
            .mapToLong(link -> link.queued() + link.inFlight() + link.waiting())
            .sum();
    return Map.of(
        Metric.ENVELOPES_WAITING.with(),
        waiting,
        Metric.NODES_UNRESPONSIVE.with(),
        (double) links.unresponsive().size());
  }
}
