package io.rankmesh.internal.recorder;

import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.protocol.host.HostMessage.HostUsage;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Decides which hosts are asked for their usage, and collects their replies. A round ends when its
 * hosts have replied, or else when the next one begins. A host has at most one request at a time,
 * so a silent one holds up a single round per timeout. Not thread-safe.
 */
final class SamplingRounds {
  /**
   * The number of rounds in which idle hosts are polled too, after a rank has joined. One is not
   * enough, because a host may reply with a cached sample from before the join.
   */
  private static final int ROUNDS_AFTER_JOIN = 3;

  private final Consumer<Map<WorldId, List<Usage>>> onRound;
  private final Set<String> asked = new HashSet<>();
  private final Set<String> awaited = new HashSet<>(); // asked in this round
  private final Set<String> idle = new HashSet<>();
  private final Map<String, HostUsage> replies = new HashMap<>();
  private int roundsWithAllHosts;

  /**
   * Creates an instance with no round in progress.
   *
   * @param onRound receives the samples of each round
   */
  SamplingRounds(Consumer<Map<WorldId, List<Usage>>> onRound) {
    this.onRound = onRound;
  }

  /** Resumes polling idle hosts, since any of them may have the new rank. */
  void rankJoined() {
    roundsWithAllHosts = ROUNDS_AFTER_JOIN;
  }

  /** Begins a round, and returns those of these hosts that must be asked. */
  List<String> begin(List<String> hosts) {
    if (!awaited.isEmpty()) {
      end();
    }
    if (roundsWithAllHosts > 0) {
      roundsWithAllHosts--;
      idle.clear();
    }
    List<String> due =
        hosts.stream().filter(host -> !idle.contains(host) && !asked.contains(host)).toList();
    asked.addAll(due);
    awaited.addAll(due);
    return due;
  }

  /**
   * Handles the outcome of a request. A late reply counts for the next round that ends.
   *
   * @param usage empty if the request has timed out
   */
  void replied(String host, Optional<HostUsage> usage) {
    asked.remove(host);
    usage.ifPresent(sample -> replies.put(host, sample));
    if (usage.filter(sample -> sample.worlds().isEmpty()).isPresent()) {
      idle.add(host);
    }
    if (awaited.remove(host) && awaited.isEmpty()) {
      end();
    }
  }

  private void end() {
    Map<WorldId, List<Usage>> worlds = new HashMap<>();
    for (HostUsage host : replies.values()) {
      host.worlds()
          .forEach((world, ranks) ->
              worlds.computeIfAbsent(world, first -> new ArrayList<>()).addAll(ranks));
    }
    awaited.clear();
    replies.clear();
    onRound.accept(worlds);
  }
}
