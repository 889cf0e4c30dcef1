package io.rankmesh.internal.launch;

import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.core.Restoration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides what a control plane node of a standalone mesh does about the nodes of another mesh
 * (docs/adr/forming-a-cluster.md). They look for their control plane at this node's address, so its
 * store may be the wrong one. Only an operator's explicit step ends their ranks. Thread-safe.
 */
final class OtherMeshes {
  /** How long a call shows that its sender is still waiting. */
  private static final Duration CALL_VALIDITY = Duration.ofSeconds(15);

  private final Stance stance;
  private final Map<Integer, Bucket> buckets = new HashMap<>();
  private final Map<String, Call> calls = new HashMap<>();

  /** How a node was started. */
  enum Stance {
    DEFAULT,
    /** The operator has said that its mesh replaces any other. */
    REPLACES,
    /** It is part of a program that has a mesh of its own, and has merely found the port free. */
    GUEST
  }

  enum Verdict {
    /** The caller must exit with its ranks. */
    DISMISS,
    /** This node must exit, so that it can start with the right store. */
    GIVE_WAY,
    /** Both keep running, until the caller's wait for its control plane ends. */
    IGNORE
  }

  private record Call(WaitingNode node, long atNs) {}

  OtherMeshes(Stance stance) {
    this.stance = stance;
  }

  synchronized void onBucket(Bucket bucket) {
    buckets.put(bucket.index(), bucket);
  }

  /** Notes a call that has come before this node serves a mesh. */
  synchronized void onEarlyCall(WaitingNode caller, long nowNs) {
    calls.values().removeIf(call -> nowNs - call.atNs > CALL_VALIDITY.toNanos());
    calls.put(caller.address(), new Call(caller, nowNs));
  }

  /**
   * Returns a recent caller to which this node must give way before it leads a mesh.
   *
   * @param mesh empty if the node would create one
   * @param members the addresses in this node's cluster, which it has joined since their calls
   */
  synchronized Optional<WaitingNode> earlyRival(
      Optional<String> mesh, List<String> members, long nowNs) {
    if (!mesh.equals(mesh())) {
      return Optional.empty(); // only other nodes know yet what that mesh runs
    }
    return calls.values().stream()
        .filter(call -> nowNs - call.atNs <= CALL_VALIDITY.toNanos())
        .map(Call::node)
        .filter(caller -> !members.contains(caller.address()))
        .filter(caller -> judge(caller, /* wasRemoved= */ false) == Verdict.GIVE_WAY)
        .findFirst();
  }

  /**
   * Judges a node that waits for its control plane outside this node's cluster.
   *
   * @param wasRemoved whether this cluster remembers that it has removed the caller
   */
  synchronized Verdict judge(WaitingNode caller, boolean wasRemoved) {
    List<WorldRecord> records =
        buckets.values().stream().flatMap(bucket -> bucket.worlds().stream()).toList();
    boolean isIdle = caller.hasRanks().equals(Optional.of(false));
    boolean isOfOtherMesh =
        caller.mesh().isPresent()
            ? !caller.mesh().equals(mesh())
            // A node of an older version names no mesh. It can't have a rank of an unused one.
            : !isIdle && !wasRemoved && (records.isEmpty() || stance == Stance.GUEST);
    if (!isOfOtherMesh || replaces(mesh(), caller.mesh())) {
      return Verdict.DISMISS;
    } else if (stance == Stance.GUEST) {
      return Verdict.IGNORE;
    } else if (isIdle) {
      boolean hasWorlds = records.stream().anyMatch(WorldRecord.Created.class::isInstance);
      return hasWorlds ? Verdict.DISMISS : Verdict.GIVE_WAY;
    }
    boolean hasRanks = records.stream().anyMatch(it -> !Restoration.hosts(it).isEmpty());
    return hasRanks ? Verdict.IGNORE : Verdict.GIVE_WAY;
  }

  /** Returns whether this node ends the ranks of any other mesh. */
  boolean replacesAll() {
    return stance == Stance.REPLACES;
  }

  /**
   * Returns whether this node ends the ranks of another mesh when it leads this one.
   *
   * @param other empty for a node of an older version
   */
  boolean replaces(Optional<String> mesh, Optional<String> other) {
    return replacesAll()
        || mesh.filter(Restoration::isRestored)
            .filter(own -> other.stream().allMatch(it -> Restoration.succeeds(own, it)))
            .isPresent();
  }

  private Optional<String> mesh() {
    return buckets.values().stream().map(Bucket::mesh).findAny();
  }
}
