package io.rankmesh.internal.store.core;

import io.rankmesh.internal.protocol.StoreMessage;
import io.rankmesh.internal.protocol.StoreMessage.Accept;
import io.rankmesh.internal.protocol.StoreMessage.AllEmpty;
import io.rankmesh.internal.protocol.StoreMessage.Prepare;
import io.rankmesh.internal.protocol.StoreMessage.Probe;
import io.rankmesh.internal.protocol.StoreMessage.Status;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.StoreId;
import io.rankmesh.internal.protocol.StoredData.Term;
import io.rankmesh.internal.protocol.StoredData.Voter;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One node's copy of the store: an acceptor of Multi-Paxos (Lamport, "Paxos Made Simple", 2001).
 * While the control plane runs on this node, the acceptor also has a {@link Leader}.
 *
 * <p>A crash may keep any subset of the files that were being written. That is safe, because the
 * file of each {@link Bucket} is valid by itself, and also counts as a promise to reject older
 * epochs.
 */
public final class Acceptor {
  /**
   * The number of {@link Bucket}s into which the world records are hashed. The nodes and their
   * files must agree on it.
   */
  public static final int BUCKETS = 16;

  static final String RESIZE =
      "To change the number of nodes, create a new mesh from a backup or a store with `mesh restore`";

  private final ClusterNode self;
  private final StoreId store;
  private final int size;
  private final Context context;
  private final Buckets buckets = new Buckets();
  private final Map<ClusterNode, Status> replies = new LinkedHashMap<>();
  private Optional<Term> promised = Optional.empty();
  private Optional<Leader> leader = Optional.empty();
  private Optional<Term> rejected = Optional.empty();
  private List<ClusterNode> members = List.of();
  private long lastStatus;
  private long lastEpochUsed;
  private boolean isCaughtUp;
  private boolean isRefused;
  private boolean wereAllEmpty;

  /**
   * What an acceptor needs from its node: membership, network, disk and log. No method may block,
   * or call the acceptor.
   */
  public interface Context {
    /**
     * Returns the control plane nodes that are members of the cluster. A restarted node appears
     * only after all nodes have removed its previous incarnation. While this node is not among
     * them, its acceptor does nothing.
     */
    List<ClusterNode> controlPlaneNodes();

    /** Sends a request to the acceptor on a node, which may be this node. */
    void send(ClusterNode to, StoreMessage request);

    /** Writes {@code data} to its file in this node's store, asynchronously. */
    void store(StoredData data);

    /**
     * Sends this acceptor's status to a node once all earlier {@link #store} calls have reached the
     * disk. Sends nothing if the disk fails.
     */
    void reply(ClusterNode to, Status status);

    /** Logs a decision of the replication protocol, such as the refusal of a leader. */
    void log(String text);

    /**
     * Returns why a leader on this node must not begin its first term yet; empty if it may.
     *
     * @param mesh the mesh to lead; empty if all stores are empty, so that it would create one
     */
    default Optional<String> objectionToLead(Optional<String> mesh) {
      return Optional.empty();
    }

    /**
     * Called repeatedly until this node has caught up, while no other node can bring it another
     * mesh. Each node gets this call, whereas only the leader is asked for an objection.
     *
     * @param mesh that of this node's store; empty if the stores of all nodes are empty
     */
    default void onUnopposed(Optional<String> mesh) {}

    /** Called once, when the acceptor has received the state from a leader. */
    void onCaughtUp();

    void onMeshStopped();

    /**
     * Called when this node does not belong to its cluster's mesh, and must exit.
     *
     * @param reason completes the sentence "Its store ...", and names the remedy
     */
    void onRefused(String reason);
  }

  /**
   * Creates the acceptor of a starting node.
   *
   * @param stored the data read from its disk; all {@link Bucket}s must belong to one mesh, which
   *     has the configured number of nodes
   * @param size the number of voters, which may be {@link Voters#NONE}
   */
  public Acceptor(ClusterNode self, Collection<StoredData> stored, int size, Context context) {
    this.self = self;
    this.size = size;
    this.context = context;
    StoreId id = new StoreId(self.uid());
    for (StoredData data : stored) {
      if (data instanceof Bucket bucket) {
        buckets.putIfNewer(bucket);
      } else if (data instanceof Term term) {
        promised = Optional.of(term);
      } else {
        id = (StoreId) data;
      }
    }
    this.store = id;
    context.store(id);
  }

  /**
   * Returns why a node that is configured for this number of nodes can't use a store.
   *
   * @return the rest of the sentence "The store ...", with the remedy; empty if the store is usable
   */
  public static Optional<String> refusal(Collection<StoredData> stored, int size) {
    return stored.stream()
        .filter(Term.class::isInstance)
        .map(data -> ((Term) data).size())
        .filter(own -> own != size && stored.stream().anyMatch(Bucket.class::isInstance))
        .map(own -> otherSize(own, size))
        .findFirst();
  }

  static String otherSize(int ofMesh, int configured) {
    return ("can't be used with %d control plane nodes, because the mesh has %d; if this node is one of them, start it with"
            + " --nodes %2$d (mesh.control-plane-nodes). %s")
        .formatted(configured, ofMesh, RESIZE);
  }

  /**
   * Returns the initial store files for the first control plane node of a restored mesh, containing
   * these worlds.
   *
   * @param epoch higher than the epoch of every record
   */
  public static List<StoredData> firstStore(
      String mesh, Epoch epoch, StoreId store, int size, List<WorldRecord> worlds) {
    ClusterNode nobody = new ClusterNode("the restored node", 0);
    List<Voter> voters = List.of(new Voter(store, epoch, nobody.address()));
    List<StoredData> files = new ArrayList<>();
    files.add(store);
    files.add(new Term(mesh, epoch, nobody, List.of(), size, voters));
    for (int index = 0; index < BUCKETS; index++) {
      int bucket = index;
      List<WorldRecord> own =
          worlds.stream().filter(record -> Buckets.indexOf(record.world()) == bucket).toList();
      files.add(new Bucket(mesh, index, new RecordVersion(epoch, index), own));
    }
    return files;
  }

  /**
   * Starts a takeover, and returns its leader. An earlier leader on this node resigns.
   *
   * @param newMesh the id of the mesh, if no store has one
   * @param now a lower bound for the new epoch, used if the stores may not know the latest epoch
   */
  public Leader lead(String newMesh, Instant now) {
    leader.ifPresent(Leader::resign);
    replies.clear();
    Leader next = new Leader(this, context, newMesh, now);
    leader = Optional.of(next);
    onTick();
    return next;
  }

  /**
   * Asks control plane nodes for their status, while this acceptor may still be refused or its
   * {@link Leader} needs replies. Call it periodically, because the replies make the leader repeat
   * lost requests.
   */
  public void onTick() {
    updateMembers();
    if (!isRefused) {
      leader.ifPresent(Leader::onTick);
      List<ClusterNode> probed =
          mayBeRefused() ? members : leader.map(Leader::toProbe).orElse(List.of());
      probed.forEach(node -> context.send(node, new Probe(self)));
    }
  }

  public void onMessage(StoreMessage message) {
    updateMembers();
    if (isRefused || !members.contains(message.from())) {
      return;
    }
    if (message instanceof Status status) {
      onStatus(status);
      return;
    } else if (message instanceof AllEmpty) {
      wereAllEmpty = true;
      return;
    }
    List<Bucket> requested = List.of();
    if (message instanceof Prepare prepare && admits(prepare.term(), false)) {
      promise(prepare.term());
      requested = buckets.newerThan(prepare.known());
    } else if (message instanceof Accept accept && admits(accept.term(), true)) {
      onAccept(accept);
    }
    context.reply(message.from(), status(requested));
  }

  /** Returns whether this acceptor accepts a leader's Paxos term. Logs a refusal once. */
  private boolean admits(Term term, boolean isWon) {
    Optional<String> objection = objection(term, isWon);
    if (objection.isPresent() && !rejected.equals(Optional.of(term))) {
      rejected = Optional.of(term);
      context.log(
          "refusing term %s of %s, because %s"
              .formatted(term.epoch(), term.leader(), objection.get()));
    }
    return objection.isEmpty();
  }

  /**
   * Returns why this node rejects a term, for the log; empty if it accepts the term.
   *
   * @param isWon whether a majority has promised the term. That overrides this node's promise to
   *     another leader with the same epoch.
   */
  private Optional<String> objection(Term term, boolean isWon) {
    if (!term.nodes().contains(self)) {
      return Optional.of("it began before this node joined");
    } else if (!buckets.mesh().stream().allMatch(term.mesh()::equals)) {
      return Optional.of("it belongs to another mesh");
    } else if (term.epoch().compareTo(epoch()) < 0) {
      return Optional.of("this node has promised term " + epoch());
    } else if (isWon || promised.equals(Optional.of(term))) {
      return Optional.empty();
    } else if (term.epoch().equals(epoch())) {
      return Optional.of("this node has promised that term to another leader");
    }
    return promised
        .filter(own -> own.mesh().equals(term.mesh()) && !Voters.of(term).succeeds(Voters.of(own)))
        .map(own -> "it counts a store that has been replaced");
  }

  private Epoch epoch() {
    return epoch(promised, buckets.versions());
  }

  /**
   * Returns the newest epoch that a node has promised to follow or has stored data from. The node
   * rejects leaders with older epochs.
   */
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
      if (!term.leader().equals(self)) {
        context.log("following term %s of %s".formatted(term.epoch(), term.leader()));
      }
    }
  }

  private void onAccept(Accept accept) {
    promise(accept.term());
    for (Bucket bucket : accept.buckets()) {
      if (buckets.putIfNewer(bucket)) {
        context.store(bucket);
      }
    }
    if (!isCaughtUp) {
      isCaughtUp = true;
      context.log("has caught up with term " + accept.term().epoch());
      context.onCaughtUp();
    }
    if (accept.hasMeshStopped()) {
      context.onMeshStopped();
    }
  }

  private Status status(List<Bucket> requested) {
    return new Status(
        self,
        ++lastStatus,
        store,
        size,
        buckets.mesh(),
        promised,
        buckets.versions(),
        isCaughtUp,
        requested);
  }

  private void onStatus(Status status) {
    replies.merge(status.from(), status, (a, b) -> a.number() > b.number() ? a : b);
    Optional<String> refusal =
        mayBeRefused() ? Refusals.of(status(List.of()), replies()) : Optional.empty();
    isRefused = refusal.isPresent();
    if (mayBeRefused() && !isRefused && isUnopposed()) {
      if (buckets.mesh().isEmpty()) {
        members.forEach(node -> context.send(node, new AllEmpty(self)));
      }
      context.onUnopposed(buckets.mesh());
    }
    refusal.ifPresentOrElse(
        context::onRefused, () -> leader.ifPresent(own -> own.onStatus(status)));
  }

  private boolean isUnopposed() {
    // An empty store must hear from all nodes, because the last one may have the mesh.
    return replies.size() >= (buckets.mesh().isPresent() || wereAllEmpty ? members.size() : size)
        && replies.values().stream()
            .allMatch(reply -> reply.mesh().isEmpty() || reply.mesh().equals(buckets.mesh()));
  }

  private boolean mayBeRefused() {
    return hasVoters() && !isCaughtUp;
  }

  private void updateMembers() {
    List<ClusterNode> seen = context.controlPlaneNodes();
    members = seen.contains(self) ? seen : List.of();
    replies.keySet().retainAll(members);
  }

  List<ClusterNode> controlPlaneNodes() {
    return members;
  }

  int size() {
    return size;
  }

  boolean hasVoters() {
    return size != Voters.NONE;
  }

  /** Returns the latest status of each node that has replied. */
  List<Status> replies() {
    return List.copyOf(replies.values());
  }

  ClusterNode self() {
    return self;
  }

  Optional<Term> promised() {
    return promised;
  }

  Buckets buckets() {
    return buckets;
  }

  /**
   * Returns an epoch that no leader on this node has used. A new leader could otherwise reuse its
   * predecessor's epoch, and mistake the predecessor's writes for its own.
   */
  Epoch unusedEpoch(long atLeast) {
    lastEpochUsed = Math.max(lastEpochUsed + 1, atLeast);
    return new Epoch(lastEpochUsed);
  }
}
