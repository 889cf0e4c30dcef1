package io.rankmesh.internal.store.core;

import io.rankmesh.internal.controlplane.core.NewerRecords;
import io.rankmesh.internal.protocol.ReplicaMessage;
import io.rankmesh.internal.protocol.ReplicaMessage.Accept;
import io.rankmesh.internal.protocol.ReplicaMessage.Prepare;
import io.rankmesh.internal.protocol.ReplicaMessage.Probe;
import io.rankmesh.internal.protocol.ReplicaMessage.Status;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.Term;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One node's copy of the store: an acceptor of Multi-Paxos (Lamport, "Paxos Made Simple", 2001).
 * While the control plane runs on this node, the replica also has a {@link Leader}.
 *
 * <p>A crash may keep any subset of the files that were being written. That is safe, because each
 * bucket is valid by itself, and also counts as a promise of its epoch.
 */
public final class Replica {
  /** The number of buckets. The nodes and their files must agree on it. */
  public static final int BUCKETS = 16;

  private final ClusterNode self;
  private final boolean isForced;
  private final Context context;
  private final Buckets buckets = new Buckets();
  private final Map<ClusterNode, Status> replies = new LinkedHashMap<>();
  private Optional<Term> promised = Optional.empty();
  private Optional<Leader> leader = Optional.empty();
  private Quorum quorum = new Quorum(List.of(), 1, 1, true);
  private long lastStatus;
  private boolean isCaughtUp;
  private boolean isRefused;

  /** The node of a replica. No method may block, or call the replica. */
  public interface Context {
    Quorum quorum();

    /** Sends a request, also to this node. */
    void send(ClusterNode to, ReplicaMessage request);

    /** Starts to write a file. */
    void store(StoredData data);

    /** Sends a status when all earlier writes are on the disk, or never if the disk fails. */
    void reply(ClusterNode to, Status status);

    void warn(String text);

    /** Called once, when the replica has received the state from a leader. */
    void onCaughtUp();

    void onMeshStopped();

    /** The node must exit, because its store belongs to another mesh than its cluster. */
    void onRefused(String ownMesh, String otherMesh);
  }

  /**
   * Creates the replica of one incarnation.
   *
   * @param stored what its disk has; all buckets must be of one mesh
   * @param isForced whether the takeover that it first takes part in goes on with any majority
   */
  public Replica(
      ClusterNode self, Collection<StoredData> stored, boolean isForced, Context context) {
    this.self = self;
    this.isForced = isForced;
    this.context = context;
    for (StoredData data : stored) {
      if (data instanceof Bucket bucket) {
        buckets.putIfNewer(bucket);
      } else {
        promised = Optional.of((Term) data);
      }
    }
  }

  /** Starts to take over. An earlier leader on this node is superseded. */
  public Leader lead(Leader.Takeover takeover) {
    leader.ifPresent(Leader::resign);
    replies.clear();
    Leader next = new Leader(this, context, takeover);
    leader = Optional.of(next);
    if (!isCaughtUp && !takeover.hostMeshes().isEmpty()) {
      buckets
          .mesh()
          .filter(own -> !takeover.hostMeshes().contains(own))
          .ifPresent(own -> refuse(own, takeover.hostMeshes().get(0)));
    }
    onTick();
    return next;
  }

  /** Must be called periodically. The replies to the probes make the leader repeat its requests. */
  public void onTick() {
    updateQuorum();
    if (!isRefused) {
      leader.ifPresent(Leader::onTick);
      if (!isCaughtUp || leader.filter(Leader::isWaiting).isPresent()) {
        quorum.members().forEach(node -> context.send(node, new Probe(self)));
      }
    }
  }

  public void onMessage(ReplicaMessage message) {
    updateQuorum();
    if (isRefused || !quorum.members().contains(message.from())) {
      return;
    }
    if (message instanceof Status status) {
      onStatus(status);
      return;
    }
    List<Bucket> requested = List.of();
    if (message instanceof Prepare prepare && mayPromise(prepare.term())) {
      promise(prepare.term());
      requested = buckets.newerThan(prepare.known());
    } else if (message instanceof Accept accept && mayAccept(accept.term())) {
      onAccept(accept);
    }
    context.reply(message.from(), status(requested));
  }

  private boolean mayPromise(Term term) {
    return mayAccept(term) && (!term.epoch().equals(epoch()) || promised.equals(Optional.of(term)));
  }

  private boolean mayAccept(Term term) {
    return term.nodes().contains(self)
        && buckets.mesh().stream().allMatch(term.mesh()::equals)
        && term.epoch().compareTo(epoch()) >= 0;
  }

  private Epoch epoch() {
    return epoch(promised, buckets.versions());
  }

  /** Returns the lowest epoch that a node with this promise and these buckets still accepts. */
  static Epoch epoch(Optional<Term> promised, Map<Integer, RecordVersion> versions) {
    return Stream.concat(
            promised.map(Term::epoch).stream(),
            versions.values().stream().map(RecordVersion::epoch))
        .max(Comparator.naturalOrder())
        .orElse(new Epoch(0));
  }

  private void promise(Term term) {
    if (!promised.equals(Optional.of(term))) {
      promised = Optional.of(term);
      context.store(term);
    }
  }

  private void onAccept(Accept accept) {
    promise(accept.term());
    for (Bucket bucket : accept.buckets()) {
      List<WorldRecord> before = buckets.worlds(bucket.index());
      if (buckets.putIfNewer(bucket)) {
        warnOfNewerRecords(before, bucket);
        context.store(bucket);
      }
    }
    if (!isCaughtUp) {
      isCaughtUp = true;
      context.onCaughtUp();
    }
    if (accept.hasMeshStopped()) {
      context.onMeshStopped();
    }
  }

  /** Records of stopped worlds expire, and that of the system is deleted when the mesh stops. */
  private void warnOfNewerRecords(List<WorldRecord> before, Bucket next) {
    List<WorldId> kept = next.worlds().stream().map(WorldRecord::world).toList();
    for (WorldRecord record : NewerRecords.of(before, next.worlds())) {
      if (record instanceof WorldRecord.Created || kept.contains(record.world())) {
        context.warn(
            "discarding its record of world %s, because the mesh has continued without that change"
                .formatted(record.world()));
      }
    }
  }

  private Status status(List<Bucket> requested) {
    return new Status(
        self,
        ++lastStatus,
        buckets.mesh(),
        promised,
        buckets.versions(),
        isCaughtUp,
        isForced && !isCaughtUp,
        requested);
  }

  private void onStatus(Status status) {
    boolean isFirst = !replies.containsKey(status.from());
    replies.merge(status.from(), status, (a, b) -> a.number() > b.number() ? a : b);
    String own = buckets.mesh().orElse("");
    String other = status.mesh().orElse(own);
    if (!own.isEmpty() && !other.equals(own)) {
      if (isOutvotedBy(other)) {
        refuse(own, other);
      } else if (isFirst) {
        context.warn(
            "it belongs to mesh %s, but that of %s to mesh %s; unless one node exits, stop the one with the wrong store"
                .formatted(own, status.from().address(), other));
      }
    }
    if (!isRefused) {
      leader.ifPresent(knownLeader -> knownLeader.onStatus(status));
    }
  }

  /** The second rule is for a sole node, which has no majority once this one has joined it. */
  private boolean isOutvotedBy(String mesh) {
    List<Status> others =
        replies().stream().filter(reply -> reply.mesh().equals(Optional.of(mesh))).toList();
    long running = others.stream().filter(Status::isCaughtUp).count();
    return others.size() >= quorum.majority() || (!isCaughtUp && 2 * running > quorum.configured());
  }

  private void refuse(String ownMesh, String otherMesh) {
    isRefused = true;
    context.onRefused(ownMesh, otherMesh);
  }

  private void updateQuorum() {
    quorum = context.quorum();
    replies.keySet().retainAll(quorum.members());
  }

  Quorum quorum() {
    return quorum;
  }

  /** Returns the latest status of each member that has replied. */
  List<Status> replies() {
    return List.copyOf(replies.values());
  }

  ClusterNode self() {
    return self;
  }

  Buckets buckets() {
    return buckets;
  }
}
