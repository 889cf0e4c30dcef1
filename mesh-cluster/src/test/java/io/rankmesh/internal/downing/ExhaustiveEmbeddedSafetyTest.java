package io.rankmesh.internal.downing;

import static io.rankmesh.internal.downing.Clusters.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.downing.ClusterNodes.Node;
import io.rankmesh.internal.downing.ClusterNodes.Status;
import io.rankmesh.internal.downing.RemovalMargin.Terms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the waits of an embedded mesh (docs/adr/quorums-and-leases.md) with the real {@link
 * LeaseExpiry} and {@link RemovalMargin}, for all roles and partitions of up to five nodes. Names
 * with an {@code s} are control plane nodes, names with an {@code h} are hosts, and the others have
 * no role of the mesh.
 *
 * <p>Any side may survive, which includes the decision of each strategy of Akka's resolver. If it
 * downs all nodes, none is left to replace a rank.
 *
 * <p>The lost host {@code x} renews its lease as late as it can, and is then paused before it
 * learns of its downing. It may wake at any time, so no wait may end before that lease does. Any
 * other pause only takes confirmations away, as a broken link does.
 */
class ExhaustiveEmbeddedSafetyTest {
  private static final int MOST_NODES = 5;
  private static final List<String> ROLES = List.of("sh", "s", "h", "w");
  private static final LeaseSettings SHORT = settings(20);
  private static final LeaseSettings LONG = settings(60);

  /** When the remaining nodes down the host, in seconds after the partition began. */
  private static final int DOWNED = 25;

  /** What else happens around the partition. */
  enum Twist {
    NOTHING,
    /** The remaining nodes get no reports from each other. */
    REPORTS_ARE_LOST,
    OTHER_NODES_ARE_REMOVED_FIRST,
    /** The other lost nodes are downed with the host, but it is removed first. */
    OTHER_NODES_ARE_REMOVED_LAST,
    /** The host has not seen yet that the nodes which it can't reach are up. */
    NODES_HAVE_JUST_JOINED,
    /** The host has seen the nodes which it can't reach exit, and they have not. */
    NODES_ARE_LEAVING,
    /** Before the partition, the host alone has seen that the other lost nodes are leaving. */
    LOST_NODES_WERE_LEAVING,
    LOSING_SIDE_HAS_LONGER_SETTINGS,
    LOSING_SIDE_HAS_SHORTER_SETTINGS,
    ONLY_THE_HOST_HAS_LONGER_SETTINGS,
    /** Only the nodes that the host can't reach have been updated to shorter settings. */
    UNREACHED_NODES_HAVE_SHORTER_SETTINGS
  }

  /**
   * @param lost the nodes that are removed, including the host
   * @param reached the remaining nodes that the host reaches until they see it downed
   */
  private record Partition(
      String host, List<String> lost, List<String> kept, Set<String> reached) {}

  @ParameterizedTest
  @EnumSource
  @DisplayName("SY-3: whichever side the resolver keeps, each wait outlasts a removed host's lease")
  void everyPartition(Twist twist) {
    List<String> violations = new ArrayList<>();

    int count = partitions(partition -> new History(partition, twist).check(violations::add));

    assertThat(count).isGreaterThan(1000);
    assertThat(violations.stream().limit(3))
        .as("the first of %d violations in %d partitions", violations.size(), count)
        .isEmpty();
  }

  @Test
  @DisplayName(
      "SY-3: if up to half of the control plane nodes and hosts crash, only the host's last lease is awaited")
  void everyCrashOfAMinority() {
    partitions(crash -> {
      if (crash.reached.isEmpty() && isMinority(crash, "s") && isMinority(crash, "h")) {
        History history = new History(crash, Twist.NOTHING);
        for (String node : with("s", crash.kept)) {
          assertThat(history.localProcsReplacedNs(node))
              .as("%s in %s", node, crash)
              .isEqualTo(SHORT.expiry().toNanos());
        }
      }
    });
  }

  private static boolean isMinority(Partition partition, String role) {
    return with(role, partition.lost).size() <= with(role, partition.kept).size();
  }

  /** Passes each partition to the check, and returns their number. */
  private static int partitions(Consumer<Partition> check) {
    return Stream.of("shx", "hx")
        .map(host -> new Partition(host, List.of(host), List.of(), Set.of()))
        .mapToInt(first -> grow(first, 0, check))
        .sum();
  }

  /**
   * Adds a node with each role as lost, unreached or reached. The order of the nodes makes no
   * difference, so their choices are ascending.
   */
  private static int grow(Partition partition, int previous, Consumer<Partition> check) {
    int size = partition.lost.size() + partition.kept.size();
    if (!partition.kept.isEmpty()) {
      check.accept(partition);
    }
    int count = partition.kept.isEmpty() ? 0 : 1;
    for (int choice = previous; size < MOST_NODES && choice < 3 * ROLES.size(); choice++) {
      String node = ROLES.get(choice / 3) + size;
      List<String> lost = new ArrayList<>(partition.lost);
      List<String> kept = new ArrayList<>(partition.kept);
      Set<String> reached = new HashSet<>(partition.reached);
      (choice % 3 == 0 ? lost : kept).add(node);
      if (choice % 3 == 2) {
        reached.add(node);
      }
      count += grow(new Partition(partition.host, lost, kept, reached), choice, check);
    }
    return count;
  }

  /** One partition from its start to the removal, with the calls that {@link LeaseAgent} makes. */
  private static final class History {
    private static final String NEWCOMER = "s-newcomer";

    private final Partition partition;
    private final Twist twist;
    private final String host;
    private final List<String> all;
    private final Map<String, RemovalMargin> margins = new HashMap<>();
    private final LeaseExpiry lease;

    History(Partition partition, Twist twist) {
      this.partition = partition;
      this.twist = twist;
      this.host = partition.host;
      this.all = Stream.concat(partition.lost.stream(), partition.kept.stream()).toList();
      this.lease = new LeaseExpiry(host, settingsOf(host), seconds(-2));
      begin();
      renew(0, node -> true);
      if (twist == Twist.NODES_ARE_LEAVING) {
        partition.kept.forEach(node -> see(node, all, unreachedAre(Status.LEAVING), 0));
        see(host, all, unreachedAre(Status.EXITING), 0);
      }
      if (twist == Twist.OTHER_NODES_ARE_REMOVED_FIRST) {
        List<String> rest = all.stream().filter(it -> it.equals(host) || !isLost(it)).toList();
        partition.kept.forEach(node -> see(node, rest, Map.of(), DOWNED - 2));
      }
      renew(DOWNED - 1, node -> isLost(node) || partition.reached.contains(node));
      remove();
      // If the leader of the losing side is slower, any other node there downs all as unstable.
      long margin = partition.lost.stream().mapToLong(this::marginOf).min().orElseThrow();
      IntStream.iterate(DOWNED + 20, it -> it <= DOWNED + margin, it -> it + 20)
          .forEach(second -> renew(second, this::isLost));
    }

    private void begin() {
      for (String node : Stream.concat(all.stream(), Stream.of(NEWCOMER)).toList()) {
        Terms terms = new Terms(Duration.ofSeconds(marginOf(node)), settingsOf(node).expiry());
        margins.put(node, new RemovalMargin(node, terms, seconds(-2)));
      }
      all.forEach(node -> see(node, all, Map.of(), -1));
      if (twist == Twist.NODES_HAVE_JUST_JOINED) {
        see(host, all, unreachedAre(Status.JOINING), -1);
      } else if (twist == Twist.LOST_NODES_WERE_LEAVING) {
        Map<String, Status> statuses = new HashMap<>();
        partition.lost.stream().skip(1).forEach(node -> statuses.put(node, Status.LEAVING));
        see(host, all, statuses, -1);
      }
      for (String asking : with("h", all)) {
        with("s", all).forEach(node -> confirm(asking, node, -1));
      }
    }

    /** Lets the host ask the nodes that it reaches, and the other hosts only if it needs them. */
    private void renew(int second, Predicate<String> isReached) {
      long nowNs = seconds(second);
      lease.ask(true, nowNs);
      boolean needsHosts = lease.needsHosts(nowNs);
      for (String node : all) {
        boolean isAsked = node.contains("s") || (needsHosts && node.contains("h"));
        if (node.equals(host) || (isAsked && isReached.test(node))) {
          confirm(host, node, second);
          lease.confirmed(node, nowNs, settingsOf(node), nowNs);
        }
      }
    }

    private void confirm(String asking, String node, int second) {
      RemovalMargin from = margins.get(asking);
      margins
          .get(node)
          .confirmed(asking, from.terms(), from.voters(), from.leaving(), seconds(second));
      from.heard(node, margins.get(node).terms(), seconds(second));
    }

    private void remove() {
      long nowNs = seconds(DOWNED);
      Map<String, Status> statuses =
          twist == Twist.NODES_ARE_LEAVING ? unreachedAre(Status.LEAVING) : new HashMap<>();
      List<String> remaining = new ArrayList<>(partition.kept);
      if (twist == Twist.OTHER_NODES_ARE_REMOVED_LAST) {
        partition.lost.stream().skip(1).forEach(remaining::add);
        partition.lost.forEach(node -> statuses.put(node, Status.LEAVING));
      }
      for (String node : partition.kept) {
        RemovalMargin margin = margins.get(node);
        margin.hostDowned(nowNs);
        margin.see(members(remaining, statuses), Set.copyOf(partition.kept), nowNs);
        margin.removed(host, nowNs);
      }
      if (twist != Twist.REPORTS_ARE_LOST) {
        for (String sender : meshNodes()) {
          for (RemovalMargin.Report report : margins.get(sender).reports(nowNs)) {
            controlPlanes().forEach(node -> margins.get(node).reported(sender, report, nowNs));
          }
        }
      }
    }

    void check(Consumer<String> violations) {
      // The rest of the expiry is the time to kill the ranks.
      long endNs = lease.expiryNs() + SHORT.expiry().minus(SHORT.duration()).toNanos();
      long nowNs = seconds(DOWNED);
      Map<String, Long> waits = new HashMap<>();
      for (String node : controlPlanes()) {
        waits.put(node + " replaces local procs", localProcsReplacedNs(node));
        Duration left = margins.get(node).untilProcsStopped(host, nowNs);
        waits.put(node + " replaces other procs", nowNs + left.toNanos());
      }
      if (with("s", partition.kept).isEmpty()) {
        for (String node : meshNodes()) {
          Duration left = margins.get(node).untilHostsStopped(nowNs);
          waits.put(node + " serves a new mesh", nowNs + left.toNanos());
        }
      }
      waits.forEach((what, atNs) -> {
        if (lease.expiryNs() > 0 && atNs < endNs) {
          violations.accept(
              "%s at %d s, but ranks run until %d s in %s"
                  .formatted(what, atNs / seconds(1), endNs / seconds(1), partition));
        }
      });
    }

    long localProcsReplacedNs(String node) {
      Optional<ReplacementWait> wait =
          margins.get(node).untilLocalProcsStopped(host, seconds(DOWNED));
      return seconds(DOWNED) + wait.orElseThrow().left().toNanos();
    }

    /** Returns the nodes that may run the control plane, including one that joins afterwards. */
    private List<String> controlPlanes() {
      List<String> nodes = new ArrayList<>(with("s", partition.kept));
      if (!nodes.isEmpty()) {
        nodes.add(NEWCOMER);
      }
      return nodes;
    }

    private List<String> meshNodes() {
      return partition.kept.stream().filter(node -> !node.contains("w")).toList();
    }

    private void see(String node, List<String> nodes, Map<String, Status> statuses, int second) {
      ClusterNodes members = members(nodes, statuses);
      margins.get(node).see(members, Set.copyOf(nodes), seconds(second));
      if (node.equals(host)) {
        lease.see(members, Set.of(), seconds(second));
      }
    }

    private Map<String, Status> unreachedAre(Status status) {
      Map<String, Status> statuses = new HashMap<>();
      partition.kept.stream().filter(this::isUnreached).forEach(it -> statuses.put(it, status));
      return statuses;
    }

    private LeaseSettings settingsOf(String node) {
      boolean isLong =
          switch (twist) {
            case LOSING_SIDE_HAS_LONGER_SETTINGS -> isLost(node);
            case LOSING_SIDE_HAS_SHORTER_SETTINGS -> !isLost(node);
            case ONLY_THE_HOST_HAS_LONGER_SETTINGS -> node.equals(host);
            case UNREACHED_NODES_HAVE_SHORTER_SETTINGS -> !isUnreached(node);
            default -> false;
          };
      return isLong ? LONG : SHORT;
    }

    private int marginOf(String node) {
      return settingsOf(node) == LONG ? 60 : 20;
    }

    private boolean isLost(String node) {
      return partition.lost.contains(node);
    }

    private boolean isUnreached(String node) {
      return !isLost(node) && !partition.reached.contains(node);
    }
  }

  private static ClusterNodes members(List<String> names, Map<String, Status> statuses) {
    List<Node> nodes =
        names.stream().map(it -> Clusters.node(it, statuses.getOrDefault(it, Status.UP))).toList();
    return new ClusterNodes(nodes);
  }

  private static List<String> with(String role, List<String> nodes) {
    return nodes.stream().filter(node -> node.contains(role)).toList();
  }

  private static LeaseSettings settings(int stableAfter) {
    return LeaseSettings.from(
        ConfigFactory.parseString(
                "akka.cluster.split-brain-resolver.stable-after = %ds".formatted(stableAfter))
            .withFallback(ConfigFactory.defaultReference()));
  }
}
