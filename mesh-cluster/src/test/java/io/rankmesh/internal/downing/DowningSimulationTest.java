package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.PartitionDecision.Loss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters in virtual time, each node with a {@link DowningStrategy} of its own. Processes are
 * killed, the network is cut in two, and firewalls refuse connections to running nodes.
 */
class DowningSimulationTest {
  private static final int SILENCE = 5; // until a silent node is unreachable
  private static final int STABLE = 7;
  private static final int GRACE = 200;
  private static final int END = 120;

  /** Every node has a machine of its own. */
  private static final class Cluster {
    final Random random;
    final Set<String> systems = new TreeSet<>();
    final Set<String> hosts = new TreeSet<>(List.of("h1", "h2", "h3", "h4"));
    final Map<String, DowningStrategy> running = new HashMap<>();

    /** The members that each running node knows. */
    final Map<String, Set<String>> members = new HashMap<>();

    final Map<Loss, Integer> silentSince = new HashMap<>();
    final Set<Loss> refusedByFirewall = new HashSet<>();
    Set<String> away = Set.of();
    final List<String> story = new ArrayList<>();

    Cluster(Random random, int systemCount) {
      this.random = random;
      for (int i = 1; i <= systemCount; i++) {
        systems.add("s" + i);
      }
      for (String node : all()) {
        running.put(
            node, new DowningStrategy(node, Duration.ofNanos(STABLE), Duration.ofNanos(GRACE)));
        members.put(node, new TreeSet<>(all()));
      }
    }

    Set<String> all() {
      Set<String> all = new TreeSet<>(systems);
      all.addAll(hosts);
      return all;
    }

    boolean isCut(String one, String other) {
      return away.contains(one) != away.contains(other);
    }

    void kill(String node, int now) {
      if (running.remove(node) != null) {
        story.add(now + ": " + node + " is killed");
      }
    }

    void step(int now) {
      List<Loss> losses = new ArrayList<>();
      List<Loss> refused = new ArrayList<>();
      for (String observer : running.keySet()) {
        for (String subject : members.get(observer)) {
          Loss loss = new Loss(observer, subject);
          boolean isRefused =
              !isCut(observer, subject) && !running.containsKey(subject)
                  || refusedByFirewall.contains(loss);
          if (isRefused) {
            refused.add(loss);
          }
          if (isCut(observer, subject) || !running.containsKey(subject)) {
            silentSince.putIfAbsent(loss, now);
          } else {
            silentSince.remove(loss);
          }
          if (isRefused || now - silentSince.getOrDefault(loss, now) >= SILENCE) {
            losses.add(loss);
          }
        }
      }
      Map<String, DowningStrategy.Verdict> verdicts = new HashMap<>();
      running.forEach(
          (node, strategy) ->
              verdicts.put(
                  node, strategy.at(view(node, losses, refused), machinesAnswer(node), now)));
      verdicts.forEach((node, verdict) -> carryOut(node, verdict, now));
    }

    /** Nodes on the same side exchange what they observe. */
    private ReachabilityView view(String node, List<Loss> losses, List<Loss> refused) {
      Set<String> known = members.get(node);
      List<Loss> here = losses.stream().filter(l -> !isCut(node, l.observer())).toList();
      Map<String, Long> reports =
          refused.stream()
              .filter(l -> !isCut(node, l.observer()))
              .collect(Collectors.groupingBy(Loss::subject, Collectors.counting()));
      return new ReachabilityView(
          Set.of(),
          known.stream().filter(systems::contains).collect(Collectors.toSet()),
          known.stream().filter(hosts::contains).collect(Collectors.toSet()),
          here,
          reports.keySet(),
          reports.keySet().stream()
              .filter(subject -> reports.get(subject) > 1)
              .collect(Collectors.toSet()));
    }

    private boolean machinesAnswer(String node) {
      return systems.stream().noneMatch(system -> isCut(node, system));
    }

    private void carryOut(String node, DowningStrategy.Verdict verdict, int now) {
      if (verdict.end().isPresent()) {
        story.add(now + ": " + node + " ends: " + verdict.end().get());
        running.remove(node);
      }
      for (String lost : verdict.down()) {
        story.add(now + ": " + node + " removes " + lost);
        for (String other : all()) {
          if (!isCut(node, other)) {
            members.get(other).remove(lost);
          }
        }
        if (!isCut(node, lost) && running.remove(lost) != null) { // the others notify it
          story.add(now + ": " + lost + " ends, because it was removed");
        }
      }
    }
  }

  @Test
  @DisplayName(
      "SY-3: after any kills and one partition, control plane nodes run on one side at most")
  void oneSideHasTheControlPlane() {
    checkPartitions(100);
  }

  private void checkPartitions(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      Random random = new Random(seed);
      Cluster cluster = new Cluster(random, 1 + random.nextInt(5));
      List<String> all = new ArrayList<>(cluster.all());
      int cutAt = random.nextInt(60);
      Map<Integer, String> kills = new HashMap<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        kills.put(random.nextInt(80), all.get(random.nextInt(all.size())));
      }
      for (int now = 0; now < END; now++) {
        if (kills.containsKey(now)) {
          cluster.kill(kills.get(now), now);
        }
        if (now == cutAt) {
          cluster.away = all.stream().filter(n -> random.nextBoolean()).collect(Collectors.toSet());
          cluster.story.add(now + ": the network is cut: " + cluster.away);
        }
        cluster.step(now);
      }
      Set<Boolean> sides =
          cluster.running.keySet().stream()
              .filter(cluster.systems::contains)
              .map(cluster.away::contains)
              .collect(Collectors.toSet());
      assertThat(sides).as("seed %d: %s", seed, cluster.story).hasSizeLessThanOrEqualTo(1);
    }
  }

  @Test
  @DisplayName("HA-6: hosts survive the end of all control plane nodes, in any order")
  void hostsSurviveTheControlPlane() {
    checkKills(20);
  }

  private void checkKills(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      Random random = new Random(seed);
      Cluster cluster = new Cluster(random, 1 + random.nextInt(3));
      Map<Integer, String> kills = new HashMap<>();
      for (String system : cluster.systems) {
        int at = random.nextInt(60);
        while (kills.containsKey(at)) {
          at++;
        }
        kills.put(at, system);
      }
      for (int now = 0; now < END; now++) {
        if (kills.containsKey(now)) {
          cluster.kill(kills.get(now), now);
        }
        cluster.step(now);
      }
      assertThat(cluster.running.keySet())
          .as("seed %d: %s", seed, cluster.story)
          .containsExactlyInAnyOrderElementsOf(cluster.hosts);
      assertThat(cluster.members.get("h1")).isEqualTo(cluster.hosts);
    }
  }

  @Test
  @DisplayName("SY-3: a firewall that refuses connections of one node ends no running node at once")
  void aLieOfOneFirewall() {
    checkFirewalls(20);
  }

  private void checkFirewalls(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      Random random = new Random(seed);
      Cluster cluster = new Cluster(random, 3);
      List<String> all = new ArrayList<>(cluster.all());
      String observer = all.remove(random.nextInt(all.size()));
      String subject = all.get(random.nextInt(all.size()));
      int from = random.nextInt(20);
      for (int now = 0; now < END; now++) {
        cluster.refusedByFirewall.clear();
        if (now >= from && now < from + STABLE - 1) {
          cluster.refusedByFirewall.add(new Loss(observer, subject));
        }
        cluster.step(now);
      }
      assertThat(cluster.running).as("seed %d: %s", seed, cluster.story).hasSize(7);
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("SY-3, HA-6: the same holds in thousands of histories")
  void holdsInFurtherHistories() {
    checkPartitions(2_000);
    checkKills(500);
    checkFirewalls(500);
  }
}
