package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.os.ProcessTable.Entry;
import io.rankmesh.internal.os.ProcessTable.Scan;
import io.rankmesh.internal.os.ProcessTreeMeter.TreeUsage;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Times are in seconds, and each process has a resident size of 1. */
class ProcessTreeMeterTest {
  private static final long SECOND = 1_000_000_000;
  private static final long INIT = 1;
  private static final long HOST = 2;
  private static final long ROOT = 10;
  private static final long CHILD = 11;
  private static final long STARTED = 1000;

  private final ProcessTreeMeter meter = new ProcessTreeMeter();

  private static Entry process(long pid, long parent, long session, long own, long reaped) {
    return new Entry(pid, parent, session, STARTED * SECOND, own * SECOND, reaped * SECOND, 1);
  }

  private static Entry root(long own, long reaped) {
    return process(ROOT, HOST, ROOT, own, reaped);
  }

  private static Entry child(long own) {
    return process(CHILD, ROOT, ROOT, own, 0);
  }

  /** Returns the usage of the root at this age. */
  private TreeUsage at(long age, Entry... processes) {
    Scan scan = new Scan(age * SECOND - 77, Duration.ofSeconds(STARTED + age), List.of(processes));
    return meter.update(scan, Set.of(ROOT)).get(ROOT);
  }

  private static TreeUsage usage(double cores, long processes) {
    return new TreeUsage(OptionalDouble.of(cores), processes);
  }

  @Test
  @DisplayName("the first sample is the average since the start")
  void beginsAtTheStart() {
    assertThat(at(4, root(1, 1), child(4))).isEqualTo(usage(1.5, 2));
    assertThat(at(6, root(1, 1), child(5))).isEqualTo(usage(0.5, 2));
  }

  @Test
  void hasNoRateForATinyInterval() {
    assertThat(at(0, root(0, 0))).isEqualTo(new TreeUsage(OptionalDouble.empty(), 1));
    assertThat(at(2, root(2, 0))).isEqualTo(usage(1, 1));
  }

  @Test
  void recoversFromAnUptimeBeforeTheStart() {
    assertThat(at(-500, root(7, 0)).cores()).isEmpty();
    assertThat(at(-498, root(9, 0))).isEqualTo(usage(1, 1));
  }

  @Test
  @DisplayName("a tree has descendants in any session, and orphans, but no other process")
  void findsTheMembers() {
    Entry grandchild = process(5, 12, 12, 1, 0);
    Entry detached = process(12, ROOT, 12, 1, 0);
    Entry orphan = process(13, INIT, ROOT, 1, 0);
    Entry other = process(14, HOST, 14, 100, 0);
    assertThat(at(1, grandchild, root(0, 0), detached, orphan, other)).isEqualTo(usage(3, 4));

    Entry reparented = process(12, INIT, 12, 3, 0);
    assertThat(at(2, grandchild, root(0, 0), reparented, orphan, other)).isEqualTo(usage(2, 4));
  }

  @Test
  @DisplayName("a reaped child counts once, whether or not a scan has seen it")
  void countsReapedChildrenOnce() {
    at(100, root(0, 0), child(100));
    assertThat(at(102, root(0, 101))).isEqualTo(usage(0.5, 1));
    assertThat(at(104, root(0, 103))).isEqualTo(usage(1, 1));
  }

  @Test
  @DisplayName("a child that is reaped during a scan causes no spike")
  void toleratesAScanThatIsNotAtomic() {
    at(100, root(0, 0), child(100));
    assertThat(at(102, root(0, 0))).isEqualTo(usage(0, 1));
    assertThat(at(104, root(0, 102))).isEqualTo(usage(1, 1));
  }

  @Test
  @DisplayName("the exit of an orphan does not hide the CPU time of the others")
  void toleratesTheExitOfAnOrphan() {
    at(100, root(100, 0), process(CHILD, INIT, ROOT, 100, 0));
    assertThat(at(102, root(102, 0))).isEqualTo(usage(1, 1));
    assertThat(at(104, root(104, 0))).isEqualTo(usage(1, 1));
    assertThat(at(106, root(104, 2))).isEqualTo(usage(1, 1));
  }

  @Test
  void tellsAReusedPidFromItsPredecessor() {
    at(100, root(0, 0), child(100));
    Entry successor = new Entry(CHILD, INIT, CHILD, (STARTED + 101) * SECOND, SECOND, 0, 1);
    assertThat(at(102, root(0, 100), successor)).isEqualTo(usage(0, 1));
  }
}
