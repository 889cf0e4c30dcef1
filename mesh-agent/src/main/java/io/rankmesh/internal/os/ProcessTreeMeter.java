package io.rankmesh.internal.os;

import io.rankmesh.internal.os.ProcessTable.Entry;
import io.rankmesh.internal.os.ProcessTable.Scan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * Computes the CPU and memory usage of process trees from successive scans. Does no I/O; not
 * thread-safe.
 *
 * <p>A tree consists of its root, the processes in the root's session, those that were in the tree
 * at the previous scan, and their descendants.
 *
 * <p>When a process is reaped, the kernel adds its CPU time to its parent. That covers processes
 * that no scan has seen. The time that earlier scans have counted is deducted.
 */
public final class ProcessTreeMeter {
  /**
   * The shortest interval for which CPU usage is computed. The kernel counts CPU time in ticks of
   * 10 ms, so a shorter interval yields no useful rate.
   */
  private static final long MIN_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private Map<Long, Tree> trees = Map.of(); // by root
  private Map<Identity, Long> rootsBefore = Map.of();

  /**
   * The usage of one tree.
   *
   * @param cores CPU time per second since the previous scan, or since the start of a new root
   */
  public record TreeUsage(OptionalDouble cores, long residentBytes) {}

  /** Identifies a process, even if its ID is reused. */
  private record Identity(long pid, long start) {
    static Identity of(Entry process) {
      return new Identity(process.pid(), process.start());
    }
  }

  /**
   * A tree at the scan that ended its latest interval.
   *
   * @param pending CPU time of exited members that was counted, but not yet added to a parent. A
   *     scan is not atomic, so it may appear in the next one. It never does if a process outside
   *     the tree has reaped them.
   */
  private record Tree(long nanos, Map<Identity, Entry> members, long pending) {}

  /** Returns the usage of each root whose tree has a process. */
  public Map<Long, TreeUsage> update(Scan scan, Set<Long> roots) {
    Map<Long, Tree> next = new HashMap<>();
    Map<Long, TreeUsage> usage = new HashMap<>();
    Map<Identity, Long> rootsNow = new HashMap<>();
    members(scan, roots)
        .forEach((root, members) -> {
          members.keySet().forEach(member -> rootsNow.put(member, root));
          Tree before = trees.containsKey(root) ? trees.get(root) : atStart(scan, members);
          long interval = scan.nanos() - before.nanos();
          OptionalDouble cores = OptionalDouble.empty();
          if (interval >= MIN_INTERVAL_NANOS) {
            Growth growth = growth(before, members);
            cores = OptionalDouble.of((double) growth.cpu() / interval);
            next.put(root, new Tree(scan.nanos(), members, growth.pending()));
          } else {
            next.put(root, interval < 0 ? new Tree(scan.nanos(), members, 0) : before);
          }
          long resident = members.values().stream().mapToLong(Entry::residentBytes).sum();
          usage.put(root, new TreeUsage(cores, resident));
        });
    trees = next;
    rootsBefore = rootsNow;
    return usage;
  }

  /**
   * Returns the baseline for a new tree: no CPU time, at the start of its oldest process. That time
   * may be in the future if a container fakes the uptime.
   */
  private static Tree atStart(Scan scan, Map<Identity, Entry> members) {
    long start = members.keySet().stream().mapToLong(Identity::start).min().orElseThrow();
    return new Tree(scan.nanos() - (scan.uptime().toNanos() - start), Map.of(), 0);
  }

  private record Growth(long cpu, long pending) {}

  private static Growth growth(Tree before, Map<Identity, Entry> members) {
    long own = 0;
    long reaped = 0;
    for (Entry process : members.values()) {
      Entry earlier = before.members().get(Identity.of(process));
      own += process.ownCpu() - (earlier == null ? 0 : earlier.ownCpu());
      reaped += process.reapedCpu() - (earlier == null ? 0 : earlier.reapedCpu());
    }
    long counted =
        before.members().values().stream()
            .filter(process -> !members.containsKey(Identity.of(process)))
            .mapToLong(exited -> exited.ownCpu() + exited.reapedCpu())
            .sum();
    long uncounted = Math.max(0, reaped - before.pending()) - counted;
    return new Growth(Math.max(0, own) + Math.max(0, uncounted), Math.max(0, -uncounted));
  }

  private Map<Long, Map<Identity, Entry>> members(Scan scan, Set<Long> roots) {
    Map<Long, Map<Identity, Entry>> members = new HashMap<>();
    Map<Long, List<Entry>> othersByParent = new HashMap<>();
    for (Entry process : scan.processes()) {
      Long root = rootsBefore.getOrDefault(Identity.of(process), process.session());
      root = roots.contains(process.pid()) ? Long.valueOf(process.pid()) : root;
      if (roots.contains(root)) {
        members.computeIfAbsent(root, none -> new HashMap<>()).put(Identity.of(process), process);
      } else {
        othersByParent.computeIfAbsent(process.parent(), none -> new ArrayList<>()).add(process);
      }
    }
    for (Map<Identity, Entry> tree : members.values()) {
      List<Entry> parents = new ArrayList<>(tree.values());
      for (int i = 0; i < parents.size(); i++) {
        Entry parent = parents.get(i);
        tree.put(Identity.of(parent), parent);
        parents.addAll(othersByParent.getOrDefault(parent.pid(), List.of()));
        othersByParent.remove(parent.pid());
      }
    }
    return members;
  }
}
