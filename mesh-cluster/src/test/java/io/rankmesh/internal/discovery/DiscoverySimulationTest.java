package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.discovery.FounderElection.Step;
import io.rankmesh.internal.discovery.NodeStatus.Stage;
import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Meshes that find themselves in virtual time. Nodes start in any order, are killed and started
 * again, are cut off, see different lists of nodes, and lose messages.
 *
 * <p>Akka Cluster is modelled: a node joins through a member, and a cluster works when a majority
 * of the control plane nodes has joined it, even if some of them have ended since. Members that
 * can't reach the majority of their cluster end themselves, and so do hosts that wait for their old
 * control plane and find a new one ({@code DowningActor}). The network is never cut while the
 * majority of a control plane has ended, because the model has no store that would stop the rest.
 */
class DiscoverySimulationTest {
  private static final int ANSWER = 25;
  private static final int ISOLATED = 60;
  private static final int SILENCE = 95;
  private static final int DISTURBED = 400;
  private static final int END = 1_500;

  private static final class Cluster {
    final List<Process> members = new ArrayList<>();
    boolean isUp;
  }

  /** One start of a node. */
  private static final class Process {
    final String node;
    final FounderElection election;
    Cluster cluster;
    boolean hasEnded;
    int isolatedSince = Integer.MAX_VALUE;
    Step last;

    Process(String node, FounderElection election) {
      this.node = node;
      this.election = election;
    }

    boolean isControlPlane() {
      return node.startsWith("s");
    }

    Stage stage() {
      return cluster == null ? Stage.LOOKING : cluster.isUp ? Stage.UP : Stage.JOINING;
    }
  }

  private record Message(int at, Process from, Process to, NodeStatus status) {}

  private static final class Mesh {
    final Random random;
    final int nodes;
    final double loss;
    final Map<String, Integer> starts = new TreeMap<>();
    final Map<String, Process> running = new TreeMap<>();
    final Map<String, List<String>> stores = new HashMap<>();
    final List<Cluster> clusters = new ArrayList<>();
    final List<String> story = new ArrayList<>();
    List<Message> messages = new ArrayList<>();
    Set<String> cutOff = Set.of();
    int now;

    Mesh(Random random) {
      this.random = random;
      this.nodes = 1 + random.nextInt(5);
      this.loss = random.nextDouble() * 0.4;
      for (int i = 1; i <= nodes; i++) {
        starts.put("s" + i, random.nextInt(random.nextBoolean() ? 5 : DISTURBED));
      }
      for (int i = 1; i <= 3; i++) {
        starts.put("h" + i, random.nextInt(DISTURBED));
      }
    }

    void run() {
      for (now = 0; now < END && !(now > DISTURBED && isComplete()); now++) {
        starts.forEach((node, at) -> start(node, at));
        disturb();
        deliver();
        for (Process process : List.copyOf(running.values())) {
          if (process.stage() != Stage.UP && random.nextInt(4) > 0) {
            decide(process);
          }
        }
        clusters.forEach(this::gossip);
        assertThat(clusters.stream().filter(this::works).count()).as("%s", story).isLessThan(2);
      }
    }

    private boolean isComplete() {
      return running.keySet().equals(starts.keySet())
          && running.values().stream().allMatch(process -> process.stage() == Stage.UP)
          && running.values().stream().map(process -> process.cluster).distinct().count() == 1;
    }

    private void disturb() {
      if (now >= DISTURBED) {
        cutOff = Set.of();
      } else if (random.nextInt(60) == 0) {
        List<String> all = List.copyOf(starts.keySet());
        String node = all.get(random.nextInt(all.size()));
        if (cutOff.isEmpty() || !node.startsWith("s")) {
          end(node, "is killed");
        }
      } else if (random.nextInt(100) == 0) {
        cutOff = cutOff.isEmpty() && !hasLostMajority() ? some(0.5) : Set.of();
        story.add(now + ": cut off: " + cutOff);
      }
    }

    /** Returns whether the rest of a control plane works without the majority. */
    private boolean hasLostMajority() {
      return clusters.stream()
          .filter(cluster -> cluster.isUp)
          .map(cluster -> cluster.members.stream().filter(member -> !member.hasEnded).toList())
          .anyMatch(
              alive ->
                  !alive.isEmpty()
                      && alive.stream().filter(Process::isControlPlane).count()
                          < FounderElection.majority(nodes));
    }

    private Set<String> some(double share) {
      return starts.keySet().stream()
          .filter(node -> random.nextDouble() < share)
          .collect(Collectors.toSet());
    }

    private void start(String node, int at) {
      if (at == now) {
        FounderElection election =
            new FounderElection(
                node,
                now,
                node.startsWith("s"),
                FormerCluster.NONE.with(stores.getOrDefault(node, List.of())),
                List.of(),
                new DiscoverySettings(
                    Optional.of(AddressSource.parse("dns:mesh")),
                    List.of(),
                    nodes,
                    Duration.ofNanos(ANSWER),
                    Duration.ofNanos(SILENCE),
                    Duration.ZERO),
                random::nextLong);
        lookUp(election, 0.75);
        running.put(node, new Process(node, election));
        story.add(now + ": " + node + " starts, and knows " + election.contacts());
      }
    }

    private void lookUp(FounderElection election, double share) {
      election.listed(some(share).stream().filter(node -> node.startsWith("s")).toList());
    }

    private void end(String node, String why) {
      Process ended = running.remove(node);
      if (ended != null) {
        ended.hasEnded = true;
        starts.put(node, now + 1 + random.nextInt(100));
        story.add(now + ": " + node + " " + why);
      }
    }

    private boolean reach(Process one, Process other) {
      return cutOff.contains(one.node) == cutOff.contains(other.node);
    }

    // Messages

    private void deliver() {
      List<Message> due = messages.stream().filter(message -> message.at() <= now).toList();
      messages = messages.stream().filter(m -> m.at() > now).collect(Collectors.toList());
      due.stream()
          .filter(message -> reach(message.from(), message.to()))
          .forEach(message -> message.to().election.heard(message.status(), now));
    }

    private void send(Process from, Process to) {
      if (random.nextDouble() >= loss) {
        int at = now + 1 + random.nextInt(5);
        messages.add(new Message(at, from, to, from.election.status(from.stage())));
      }
    }

    /** Each node sends its status with a query, and gets that of the other. */
    private Map<String, Answer> ask(Process process) {
      Map<String, Answer> machines = new HashMap<>();
      for (String node : process.election.contacts()) {
        Process other = running.get(node);
        if (cutOff.contains(node) != cutOff.contains(process.node)) {
          machines.put(node, Answer.NONE);
        } else if (other == null) {
          machines.put(node, Answer.REFUSED);
        } else {
          machines.put(node, Answer.OPEN);
        }
      }
      for (String node : process.election.asks(machines, now)) {
        send(process, running.get(node));
        send(running.get(node), process);
      }
      return machines;
    }

    private void decide(Process process) {
      if (now > DISTURBED) {
        lookUp(process.election, 1);
      }
      Map<String, Answer> machines = ask(process);
      Set<String> members =
          process.cluster == null
              ? Set.of()
              : process.cluster.members.stream()
                  .filter(it -> !it.hasEnded && reach(it, process))
                  .map(it -> it.node)
                  .collect(Collectors.toSet());
      Step step = process.election.next(process.stage(), members, machines, now);
      if (!step.equals(process.last) && !(step instanceof Step.Wait)) {
        story.add(now + ": " + process.node + " " + step);
      }
      process.last = step;
      if (step instanceof Step.Create) {
        clusters.add(new Cluster());
        enter(process, clusters.get(clusters.size() - 1));
      } else if (step instanceof Step.Restart) {
        end(process.node, "starts again");
      } else if (step instanceof Step.Join join && random.nextInt(5) == 0) {
        Process contact = running.get(join.nodes().get(random.nextInt(join.nodes().size())));
        if (contact != null && reach(process, contact) && admits(contact)) {
          enter(process, contact.cluster);
        }
      }
    }

    // Akka Cluster

    private void enter(Process process, Cluster cluster) {
      cluster.members.removeIf(member -> member.node.equals(process.node));
      cluster.members.add(process);
      process.cluster = cluster;
    }

    /** A working cluster admits nobody while it has members that can't be reached. */
    private boolean admits(Process contact) {
      return contact.cluster != null
          && (!contact.cluster.isUp
              || contact.cluster.members.stream()
                  .allMatch(member -> !member.hasEnded && reach(member, contact)));
    }

    private boolean works(Cluster cluster) {
      return cluster.isUp
          && cluster.members.stream().anyMatch(it -> it.isControlPlane() && !it.hasEnded);
    }

    private void gossip(Cluster cluster) {
      for (Process member : List.copyOf(cluster.members)) {
        if (!member.hasEnded) {
          store(member, cluster);
          endIfIsolated(member, cluster);
          endIfReplaced(member, cluster);
        }
      }
      long count = cluster.members.stream().filter(Process::isControlPlane).count();
      if (!cluster.isUp && random.nextInt(3) == 0 && count >= FounderElection.majority(nodes)) {
        cluster.isUp = true;
        story.add(now + ": a cluster works with " + count + " nodes");
      }
      if (random.nextInt(3) == 0) {
        cluster.members.removeIf(
            lost ->
                lost.hasEnded
                    && cluster.members.stream().anyMatch(it -> !it.hasEnded && reach(it, lost)));
      }
    }

    private void store(Process member, Cluster cluster) {
      if (member.isControlPlane()) {
        stores.put(
            member.node,
            cluster.members.stream()
                .map(it -> it.node)
                .filter(it -> !it.equals(member.node))
                .toList());
      }
    }

    private void endIfReplaced(Process host, Cluster cluster) {
      boolean isReplaced =
          cluster.members.stream().noneMatch(it -> it.isControlPlane() && !it.hasEnded)
              && running.values().stream()
                  .filter(it -> it.isControlPlane() && it.stage() == Stage.UP)
                  .anyMatch(it -> reach(it, host));
      if (isReplaced && random.nextInt(10) == 0) {
        end(host.node, "finds a new control plane, and ends");
      }
    }

    /**
     * The majority of the control plane continues, or those that remain if all others have ended.
     */
    private void endIfIsolated(Process member, Cluster cluster) {
      List<Process> voters = cluster.members.stream().filter(Process::isControlPlane).toList();
      List<Process> here = voters.stream().filter(it -> reach(it, member)).toList();
      long alive = here.stream().filter(it -> !it.hasEnded).count();
      int votes = Math.max(nodes, voters.size());
      boolean continues =
          here.size() == voters.size()
              || 2 * alive > votes
              || 2 * alive == votes
                  && here.contains(
                      voters.stream()
                          .min(java.util.Comparator.comparing(it -> it.node))
                          .orElseThrow());
      member.isolatedSince = continues ? Integer.MAX_VALUE : Math.min(member.isolatedSince, now);
      if (now - member.isolatedSince >= ISOLATED && member.isolatedSince <= now) {
        end(member.node, "is isolated, and ends");
      }
    }
  }

  @Test
  @DisplayName("SY-8: whatever the order of starts and failures, the nodes form one cluster")
  void formsOneCluster() {
    for (int seed = 0; seed < 300; seed++) {
      run(seed);
    }
  }

  static void run(int seed) {
    Mesh mesh = new Mesh(new Random(seed));
    mesh.run();
    assertThat(mesh.isComplete())
        .as("seed %d, %d nodes: %s", seed, mesh.nodes, mesh.story)
        .isTrue();
  }
}
