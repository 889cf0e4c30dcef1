package io.rankmesh.http;

import io.rankmesh.admin.LinkStats;
import io.rankmesh.admin.MeshLinks;
import io.rankmesh.admin.NodeLinks;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.report.RankReport;
import io.rankmesh.report.Words;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The metrics of a mesh: its state at the time of the request, and counters since the start of this
 * server. Worlds are the only labels without a fixed set of values. Beyond {@value #MAX_WORLDS}
 * worlds, they are counted together. Thread-safe.
 */
final class MeshMetrics {
  static final int MAX_WORLDS = 200;
  private static final String OTHERS = "(others)";
  private static final String NODE_REMOVED = "NODE_REMOVED";
  private static final List<String> STATUSES =
      List.of("AWAITING_CREATION", "LIVE", "UNHEALTHY", "COMPLETED", "FAILED");

  private static final List<String> CAUSES =
      List.of(
          "ABANDONED",
          "COMPLETED",
          "EXITED",
          "FORGOTTEN",
          "NEVER_JOINED",
          NODE_REMOVED,
          "NOT_STARTED",
          "SIGNALED",
          "SILENT");

  /** The counters of one world. A rate needs a first sample of 0. */
  private static final class WorldCounters {
    private final Map<String, Long> exits = new TreeMap<>();
    private long restarts;

    WorldCounters() {
      CAUSES.forEach(cause -> exits.put(cause, 0L));
    }
  }

  /** The latest worlds that had an event; the oldest are forgotten. */
  private final Map<WorldId, WorldCounters> worlds =
      new LinkedHashMap<>(MAX_WORLDS, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<WorldId, WorldCounters> eldest) {
          return size() > MAX_WORLDS;
        }
      };

  /** Ranks that have ended and not joined again, with the cause. */
  private final Map<ProcId, String> ended = new HashMap<>();

  private final Map<String, Long> envelopes = new TreeMap<>();

  /** The latest counters of each link, by node, other node and result. */
  private Map<List<String>, Long> linkCounters = new HashMap<>();

  /** Counts an event. */
  synchronized void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.ProcLost lost) {
      cause(lost.health()).ifPresent(cause -> onExit(lost.proc(), cause));
    } else if (event instanceof WorldEvent.ProcCompleted completed) {
      onExit(completed.proc(), "COMPLETED");
    } else if (event instanceof WorldEvent.ProcJoined joined) {
      if (ended.remove(joined.proc()) != null) {
        counters(joined.world()).restarts++;
      }
    } else if (event instanceof WorldEvent.Created created) {
      counters(created.world());
    } else if (event instanceof WorldEvent.Stopped || event instanceof WorldEvent.Evicted) {
      WorldId world = ((WorldEvent.Change) event).world();
      ended.keySet().removeIf(proc -> proc.world().equals(world));
    }
  }

  /** After the removal of its node, the exit of a rank may be reported as well. */
  private void onExit(ProcId proc, String cause) {
    if (!NODE_REMOVED.equals(ended.put(proc, cause))) {
      counters(proc.world()).exits.merge(cause, 1L, Long::sum);
    }
  }

  private WorldCounters counters(WorldId world) {
    return worlds.computeIfAbsent(world, first -> new WorldCounters());
  }

  /** Returns why a rank has ended, or nothing if it may return. */
  private static Optional<String> cause(ProcHealth health) {
    if (health instanceof ProcHealth.Exited exited) {
      ProcExit.Outcome outcome = exited.exit().outcome();
      return Optional.of(Words.constant(outcome));
    }
    return health instanceof ProcHealth.Expired expired && expired.isPermanent()
        ? Optional.of(NODE_REMOVED)
        : Optional.empty();
  }

  /**
   * Returns all metrics.
   *
   * @param state empty if the control plane does not answer
   * @param links empty if the hosts were not asked
   */
  synchronized String text(Optional<SystemSnapshot> state, Optional<MeshLinks> links, Instant now) {
    MetricsText text = new MetricsText();
    text.metric("mesh_control_plane_up", "gauge", "Whether the control plane answers this node.")
        .sample(state.isPresent() ? 1 : 0);
    state.ifPresent(snapshot -> state(text, snapshot, now));
    counters(text);
    links.ifPresent(answer -> links(text, answer));
    return text.toString();
  }

  private static void state(MetricsText text, SystemSnapshot state, Instant now) {
    text.metric(
            "mesh_control_plane_epoch",
            "gauge",
            "Term of the control plane; grows when it starts or moves to another node.")
        .sample(state.epoch());
    Set<String> used =
        state.worlds().stream()
            .flatMap(world -> world.hosts().stream())
            .map(WorldSnapshot.HostInfo::node)
            .collect(Collectors.toSet());
    text.metric("mesh_hosts", "gauge", "Hosts with and without a world.")
        .sample(used.size(), "state", "USED")
        .sample(state.idleHosts().size(), "state", "IDLE");
    text.metric("mesh_worlds", "gauge", "Worlds by status.");
    for (String status : STATUSES) {
      long count =
          state.worlds().stream().filter(world -> world.status().toString().equals(status)).count();
      text.sample(count, "status", status);
    }
    text.metric("mesh_world_ranks", "gauge", "Ranks of each world by state.");
    ranks(state.worlds())
        .forEach(
            (world, states) ->
                states.forEach((rank, count) -> text.sample(count, "world", world, "state", rank)));
    text.metric(
        "mesh_world_unhealthy_seconds",
        "gauge",
        "Time for which a world has been unhealthy; 0 if it is not.");
    state.worlds().stream()
        .limit(MAX_WORLDS)
        .forEach(
            world ->
                text.sample(unhealthySeconds(world.status(), now), "world", world.world().name()));
  }

  private static double unhealthySeconds(WorldStatus status, Instant now) {
    return status instanceof WorldStatus.Unhealthy unhealthy
        ? Math.max(0, Duration.between(unhealthy.since(), now).toMillis() / 1000.0)
        : 0;
  }

  private static Map<String, Map<String, Long>> ranks(List<WorldSnapshot> worlds) {
    Map<String, Map<String, Long>> ranks = new LinkedHashMap<>();
    for (WorldSnapshot world : worlds) {
      String name = ranks.size() < MAX_WORLDS ? world.world().name() : OTHERS;
      Map<String, Long> states = ranks.computeIfAbsent(name, first -> new TreeMap<>());
      states.merge("ALIVE", 0L, Long::sum);
      for (ProcInfo proc : world.procs()) {
        states.merge(Words.constant(proc.health()), 1L, Long::sum);
      }
      for (PendingRanks pending : world.pending()) {
        states.merge(RankReport.PENDING, (long) pending.count(), Long::sum);
      }
    }
    return ranks;
  }

  private void counters(MetricsText text) {
    text.metric("mesh_rank_exits_total", "counter", "Ends of ranks by cause.");
    worlds.forEach(
        (world, counters) ->
            counters.exits.forEach(
                (cause, count) -> text.sample(count, "world", world.name(), "cause", cause)));
    text.metric("mesh_rank_restarts_total", "counter", "Ranks that have joined again.");
    worlds.forEach((world, counters) -> text.sample(counters.restarts, "world", world.name()));
  }

  private void links(MetricsText text, MeshLinks links) {
    Set<String> silent = new HashSet<>(links.silent());
    Map<List<String>, Long> latest = new HashMap<>();
    linkCounters.forEach(
        (link, count) -> {
          if (silent.contains(link.get(0))) {
            latest.put(link, count);
          }
        });
    for (NodeLinks node : links.nodes()) {
      count(latest, node.lost(), node.node(), "", "lost");
      for (LinkStats link : node.links()) {
        count(latest, link.begun(), node.node(), link.peer(), "delivered");
        count(latest, link.returnedCount(), node.node(), link.peer(), "returned");
      }
    }
    linkCounters = latest;
    text.metric("mesh_envelopes_total", "counter", "Messages by name between nodes, by result.");
    for (String result : List.of("delivered", "returned", "lost")) {
      text.sample(envelopes.getOrDefault(result, 0L), "result", result);
    }
    text.metric(
            "mesh_envelopes_waiting", "gauge", "Messages by name that no actor has handled yet.")
        .sample(
            sum(links, LinkStats::queued)
                + sum(links, LinkStats::inFlight)
                + sum(links, LinkStats::waiting));
    text.metric("mesh_nodes_silent", "gauge", "Hosts and processes that do not answer.")
        .sample(silent.size());
  }

  /** Adds what a counter of a link has grown by. The sum never falls when a node ends. */
  private void count(Map<List<String>, Long> latest, long now, String... link) {
    List<String> key = List.of(link);
    long before = linkCounters.getOrDefault(key, 0L);
    envelopes.merge(link[link.length - 1], now < before ? now : now - before, Long::sum);
    latest.put(key, now);
  }

  private static long sum(MeshLinks links, ToLongFunction<LinkStats> count) {
    Stream<LinkStats> all = links.nodes().stream().flatMap(node -> node.links().stream());
    return all.mapToLong(count).sum();
  }
}
