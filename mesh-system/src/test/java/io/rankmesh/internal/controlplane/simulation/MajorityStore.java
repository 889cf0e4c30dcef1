package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The records stored by a majority of the control-plane nodes. A request has no effect on other
 * nodes until its sender reaches a majority. That can also be after the sender has ended.
 */
final class MajorityStore implements Store {
  private static final long RETRY = 500;

  private final Mesh mesh;
  private final VirtualClock clock;
  private final StandaloneCluster cluster;
  private final Replicas replicas;
  private final Map<WorldId, WorldRecord> saved = new TreeMap<>();
  private Epoch epoch = new Epoch(0);
  private long fullUntil;

  MajorityStore(Mesh mesh, StandaloneCluster cluster) {
    this.mesh = mesh;
    this.clock = mesh.clock;
    this.cluster = cluster;
    this.replicas = new Replicas(clock, cluster::reachedVoters);
  }

  /** Fills the disks of a majority, so that all writes wait for this time. */
  @Override
  public void isFullFor(long millis) {
    fullUntil = clock.now() + millis;
  }

  @Override
  public boolean isFull() {
    return clock.now() < fullUntil;
  }

  /** A control-plane node starts with what its disk has kept. */
  @Override
  public void starts(Node node) {
    replicas.starts(node);
  }

  @Override
  public void takeOver(Node node, BiConsumer<Epoch, List<WorldRecord>> then) {
    whenMajority(node, () -> mayTakeOver(node), () -> begin(node, then));
  }

  /**
   * Returns whether a node may start an epoch. A node that was removed long ago must not, because
   * it would end the control plane that has replaced it.
   */
  private boolean mayTakeOver(Node node) {
    return cluster.reachesQuorum(node) && !cluster.isQuarantined(node);
  }

  private void begin(Node node, BiConsumer<Epoch, List<WorldRecord>> then) {
    epoch = new Epoch(epoch.value() + 1);
    Epoch begun = epoch;
    StoredRecords all = replicas.read(node, cluster.majority()).with(begun, List.of());
    for (WorldRecord last : saved.values()) {
      mesh.checker.check(
          !isNewer(last, all.worlds().get(last.world())), "%s is lost", RecordText.of(last));
    }
    replicas.write(node, cluster.majority(), all);
    clock.say("epoch %s begins on %s", begun, node);
    List<WorldRecord> records = List.copyOf(all.worlds().values());
    records.forEach(this::takesEffect);
    mesh.checker.changes.takenOver();
    node.later(clock.between(1, 30), () -> then.accept(begun, records));
  }

  private static boolean isNewer(WorldRecord record, WorldRecord than) {
    return than == null || record.version().compareTo(than.version()) > 0;
  }

  /**
   * Saves the records one by one in any order, so a control plane that ends may have saved only
   * some.
   */
  @Override
  public void save(Node node, Epoch by, List<WorldRecord> records, Consumer<Boolean> then) {
    saveEach(node, by, new ArrayList<>(records), then);
  }

  private void saveEach(Node node, Epoch by, List<WorldRecord> left, Consumer<Boolean> then) {
    mesh.steps.next();
    if (!node.isAlive()) {
      return;
    }
    if (left.isEmpty()) {
      then.accept(true);
      return;
    }
    WorldRecord record = clock.any(left);
    left.remove(record);
    StoredRecords version = replicas.change(node, by, List.of(record));
    whenMajority(
        node,
        () -> cluster.reachesQuorum(node),
        () -> {
          boolean mayWrite = by.equals(epoch);
          if (mayWrite) {
            replicas.write(node, cluster.majority(), version);
            takesEffect(record);
          }
          node.later(
              clock.between(1, 30),
              mayWrite ? () -> saveEach(node, by, left, then) : () -> then.accept(false));
        });
  }

  /** A record takes effect when a majority has it, or when a takeover finds it. */
  private void takesEffect(WorldRecord record) {
    if (isNewer(record, saved.get(record.world()))) {
      saved.put(record.world(), record);
      mesh.checker.kept(record);
    }
  }

  @Override
  public boolean isNewest(Epoch some) {
    return some.equals(epoch);
  }

  /**
   * Runs the task when the node reaches a majority with free disks. A request in transit continues
   * without its sender; a paused node does not repeat it.
   */
  private void whenMajority(Node node, BooleanSupplier isThere, Runnable then) {
    clock.in(
        clock.chance(0.05) ? clock.between(30, 1_500) : clock.between(1, 20),
        () -> {
          if (!isFull() && isThere.getAsBoolean()) {
            then.run();
          } else {
            node.later(RETRY, () -> whenMajority(node, isThere, then));
          }
        });
  }
}
