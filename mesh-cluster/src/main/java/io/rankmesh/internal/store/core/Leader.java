package io.rankmesh.internal.store.core;

import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.controlplane.WorldStore.Superseded;
import io.rankmesh.internal.protocol.StoreMessage.Accept;
import io.rankmesh.internal.protocol.StoreMessage.Prepare;
import io.rankmesh.internal.protocol.StoreMessage.Status;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.Term;
import io.rankmesh.internal.protocol.StoredData.Voter;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes the control plane's state to the {@link Acceptor}s, as the proposer of Multi-Paxos. After
 * each input, it compares the latest status of each node with its own state, and sends what the
 * node lacks.
 *
 * <ol>
 *   <li>It proposes a {@link Term} only when {@linkplain #isSafe enough nodes} have replied, so
 *       that an isolated node can't disrupt another leader.
 *   <li>It wins the term when enough nodes have promised it, and has then learned their newest
 *       {@link Bucket}s of world records.
 *   <li>It writes all buckets again in that term, and then each update.
 * </ol>
 *
 * <p>A quorum is a majority of the {@link Voters} in a standalone mesh, and all nodes in an
 * application's cluster (docs/adr/replicated-state.md).
 *
 * <p>It proposes another term when a node joins. A node that has lost its state has also forgotten
 * its promises, so it must only catch up with a leader that others have confirmed since. That is
 * the recovery of Viewstamped Replication (Liskov and Cowling, 2012, section 4.3).
 */
public final class Leader {
  /**
   * How many timer ticks this leader lets a rival try to win a Paxos term, before it proposes a
   * higher one.
   */
  private static final int PATIENCE = 4;

  private static final String SILENT_MEMBERS =
      "waiting for %s, because every member with the role mesh-system must store a change. Running"
          + " ranks keep serving, but none starts or moves until these nodes reply or are downed";

  private final Acceptor acceptor;
  private final Acceptor.Context context;
  private final String newMesh;
  private final Instant now;
  private final Buckets buckets = new Buckets();
  private final Set<ClusterNode> asked = new HashSet<>();
  private final Deque<Write> writes = new ArrayDeque<>();
  private final CompletableFuture<StoredState> state = new CompletableFuture<>();
  private Optional<Term> term = Optional.empty();
  private Optional<Term> won = Optional.empty();
  private Optional<String> objection = Optional.empty();
  private long revision;
  private int ticksOutbid;
  private boolean hasMeshStopped;
  private boolean hasResigned;

  private record Write(long revision, CompletableFuture<Void> stored) {}

  Leader(Acceptor acceptor, Acceptor.Context context, String newMesh, Instant now) {
    this.acceptor = acceptor;
    this.context = context;
    this.newMesh = newMesh;
    this.now = now;
    acceptor.buckets().newerThan(Map.of()).forEach(buckets::putIfNewer);
  }

  /**
   * Returns the stored state that this leader takes over. Completes when a quorum has it in the new
   * epoch, or fails with {@link Superseded}.
   */
  public CompletableFuture<StoredState> state() {
    return state;
  }

  /**
   * Replaces the records of some worlds. Completes when a quorum has them, or fails with {@link
   * Superseded}. The {@link #state} must be complete.
   *
   * @param expired worlds that have stopped before this time may be forgotten
   */
  public CompletableFuture<Void> save(List<WorldRecord> records, Instant expired) {
    for (WorldRecord record : records) {
      edit(
          Buckets.indexOf(record.world()),
          worlds -> {
            worlds.put(record.world(), record);
            worlds.values().removeIf(other -> hasExpired(other, expired));
          });
    }
    return commit();
  }

  private static boolean hasExpired(WorldRecord record, Instant expired) {
    return record instanceof WorldRecord.Ended ended
        && ended.unconfirmedStop().isEmpty()
        && ended.at().isBefore(expired);
  }

  /**
   * Tells all nodes to exit, and deletes the record that the mesh is being stopped. The records of
   * the stopped worlds remain for the next start. Completes like {@link #save}.
   */
  public CompletableFuture<Void> stopMesh() {
    hasMeshStopped = true;
    edit(Buckets.indexOf(WorldId.SYSTEM), worlds -> worlds.remove(WorldId.SYSTEM));
    return commit();
  }

  private void edit(int index, Consumer<Map<WorldId, WorldRecord>> change) {
    Map<WorldId, WorldRecord> worlds = new TreeMap<>();
    buckets.worlds(index).forEach(record -> worlds.put(record.world(), record));
    change.accept(worlds);
    RecordVersion version = new RecordVersion(won.orElseThrow().epoch(), ++revision);
    buckets.putIfNewer(new Bucket(won.get().mesh(), index, version, List.copyOf(worlds.values())));
  }

  private CompletableFuture<Void> commit() {
    CompletableFuture<Void> stored = whenStored();
    advance();
    return stored;
  }

  /** Completes when a quorum has all edits so far. */
  private CompletableFuture<Void> whenStored() {
    writes.add(new Write(revision, new CompletableFuture<>()));
    return writes.getLast().stored();
  }

  void onTick() {
    ticksOutbid = term.filter(this::isOutbid).isPresent() ? ticksOutbid + 1 : 0;
    advance();
  }

  void onStatus(Status status) {
    asked.remove(status.from());
    if (won.isEmpty() && status.mesh().equals(term.map(Term::mesh))) {
      status.buckets().forEach(buckets::putIfNewer);
    }
    advance();
  }

  private void advance() {
    if (hasResigned || isSuperseded()) {
      resign();
      return;
    }
    if (acceptor.controlPlaneNodes().isEmpty()) {
      return; // a node that is not a member must not count itself as a quorum
    }
    if (meshes().size() == 1 && isSafe(known(), replies())) {
      objection =
          hasTermOfMesh()
              ? Optional.empty()
              : context.objectionToLead(
                  Optional.of(meshes().get(0)).filter(id -> !id.equals(newMesh)));
      reasonForTerm().filter(reason -> objection.isEmpty()).ifPresent(this::begin);
    }
    if (hasTermOfMesh() && !won.equals(term) && isSafe(Voters.of(term.get()), promises())) {
      win();
    }
    if (term.isPresent()) {
      replies().forEach(reply -> request(term.get(), reply));
    }
    while (!writes.isEmpty() && isAcknowledged(writes.peek())) {
      writes.remove().stored().complete(null);
    }
  }

  /**
   * Returns the candidate ids for the mesh to lead: the id in this node's store, else those of the
   * other nodes, else that of the buckets it has fetched, else a new id. An existing mesh's id is
   * thus never used without that mesh's state. A Paxos term begins only if there is exactly one
   * candidate.
   */
  private List<String> meshes() {
    Stream<String> others = acceptor.replies().stream().flatMap(reply -> reply.mesh().stream());
    List<String> known =
        acceptor.buckets().mesh().map(Stream::of).orElse(others).distinct().toList();
    return known.isEmpty() ? List.of(buckets.mesh().orElse(newMesh)) : known;
  }

  private boolean hasTermOfMesh() {
    return term.filter(own -> meshes().contains(own.mesh())).isPresent();
  }

  /**
   * Returns the latest status of each control plane node. Skips nodes that belong to another mesh,
   * are configured for another node count, or run on a copy of another node's store.
   */
  private List<Status> replies() {
    List<String> meshes = meshes();
    List<Status> all = acceptor.replies();
    return all.stream()
        .filter(reply -> reply.mesh().map(List::of).orElse(meshes).equals(meshes))
        .filter(reply -> reply.size() == acceptor.size())
        .filter(reply ->
            !acceptor.hasVoters() || all.stream().noneMatch(other -> Refusals.isCopy(reply, other)))
        .toList();
  }

  /**
   * Returns the newest {@link Voter}s that this leader or any node knows of. Consults the local
   * acceptor directly too, because the replies may be outdated.
   */
  private Voters known() {
    List<Term> terms =
        Stream.concat(Stream.of(acceptor.promised()), replies().stream().map(Status::promised))
            .flatMap(Optional::stream)
            .filter(promised -> meshes().contains(promised.mesh()))
            .toList();
    return Voters.newestOf(acceptor.size(), Stream.concat(won.stream(), terms.stream()).toList());
  }

  /**
   * Returns the {@link Voter}s to propose for a new Paxos term. Replaces missing voters only after
   * all nodes have replied, because a silent node may be one of those voters.
   */
  private Voters wanted(Epoch epoch) {
    return acceptor.replies().size() == acceptor.controlPlaneNodes().size()
        ? known().filledWith(replies(), epoch)
        : known();
  }

  /**
   * Returns the nodes that have promised to follow this leader's Paxos term, except those with data
   * that the leader has yet to fetch.
   */
  private List<Status> promises() {
    return replies().stream()
        .filter(reply -> reply.promised().equals(term) && !buckets.lacksAnyOf(reply.versions()))
        .toList();
  }

  /** Returns whether a quorum has stored a write in the current term. */
  private boolean isAcknowledged(Write write) {
    if (!won.equals(term)) {
      return false;
    }
    // Find the nodes that have stored the write. One bucket of at least its version proves that, as
    // a node gets all missing buckets in one message. Skip nodes that restarted during the term:
    // they may have lost some.
    RecordVersion needed = new RecordVersion(term.orElseThrow().epoch(), write.revision());
    List<Status> stored =
        promises().stream()
            .filter(node -> term.get().nodes().contains(node.from()))
            .filter(
                node -> node.versions().values().stream().anyMatch(v -> v.compareTo(needed) >= 0))
            .toList();
    return acceptor.hasVoters()
        ? Voters.of(term.get()).isMajority(stored)
        : stored.size() == acceptor.controlPlaneNodes().size();
  }

  /**
   * Returns whether replies from these nodes suffice to propose or win a Paxos term. They must
   * include a majority of the {@link Voter}s, or else be all nodes and pass {@link
   * Voters#mayContinueWith}.
   */
  private boolean isSafe(Voters voters, List<Status> nodes) {
    return voters.isMajority(nodes)
        || (nodes.size() == acceptor.controlPlaneNodes().size() && voters.mayContinueWith(nodes));
  }

  private boolean isSuperseded() {
    return buckets.mesh().filter(own -> !meshes().contains(own)).isPresent()
        || (won.isPresent()
            && replies().stream()
                .map(reply -> Acceptor.epoch(Optional.empty(), reply.versions()))
                .anyMatch(written -> written.compareTo(won.get().epoch()) > 0));
  }

  private boolean isOutbid(Term own) {
    return replies().stream()
        .anyMatch(reply -> own.nodes().contains(reply.from()) && !acceptsEpoch(reply, own));
  }

  /**
   * Returns whether this leader's Paxos term is new enough for a node to accept. If their epochs
   * are equal, the node must have promised this term, or the leader must have won it.
   */
  private boolean acceptsEpoch(Status node, Term own) {
    int order = own.epoch().compareTo(Acceptor.epoch(node.promised(), node.versions()));
    return order > 0 || (order == 0 && (won.equals(term) || node.promised().equals(term)));
  }

  /**
   * Returns why this leader must propose a new Paxos term, for the log; empty if the current one
   * will do.
   */
  private Optional<String> reasonForTerm() {
    if (!hasTermOfMesh()) {
      return Optional.of("this node is taking over");
    } else if (ticksOutbid > PATIENCE) {
      return Optional.of("a node has promised another term, which has not been won");
    } else if (!Set.copyOf(term.get().nodes()).equals(Set.copyOf(acceptor.controlPlaneNodes()))) {
      return Optional.of("a node has joined or left");
    }
    return Voters.of(term.get()).succeeds(wanted(term.get().epoch()))
        ? Optional.empty()
        : Optional.of("the voters have changed");
  }

  private void begin(String reason) {
    String mesh = meshes().get(0);
    Voters before = known();
    long newest =
        Stream.concat(
                replies().stream().map(reply -> Acceptor.epoch(reply.promised(), reply.versions())),
                term.map(Term::epoch).stream())
            .mapToLong(Epoch::value)
            .max()
            .orElseThrow();
    boolean knowsEpochs = won.isPresent() || before.isMajority(replies());
    Epoch epoch = acceptor.unusedEpoch(Math.max(newest + 1, knowsEpochs ? 0 : now.toEpochMilli()));
    List<Voter> voters = wanted(epoch).voters();
    context.log(
        "beginning term %s of mesh %s, because %s%s"
            .formatted(
                epoch,
                mesh,
                reason,
                voters.isEmpty() ? "" : "; voters: " + describe(voters, epoch)));
    term =
        Optional.of(
            new Term(
                mesh, epoch, acceptor.self(), acceptor.controlPlaneNodes(), before.size(), voters));
    ticksOutbid = 0;
    asked.clear();
  }

  private static List<String> describe(List<Voter> voters, Epoch epoch) {
    return voters.stream()
        .map(voter -> voter.address() + (voter.since().equals(epoch) ? " (new)" : ""))
        .toList();
  }

  private void win() {
    context.log(
        "has won term %s with the promises of %s"
            .formatted(term.orElseThrow().epoch(), promises().stream().map(Status::from).toList()));
    boolean isFirst = won.isEmpty();
    won = term;
    asked.clear();
    for (int index = 0; index < Acceptor.BUCKETS; index++) {
      edit(index, worlds -> {});
    }
    if (isFirst) {
      Term first = won.orElseThrow();
      if (first.mesh().equals(newMesh)) {
        context.log(
            "creating the new mesh %s, without worlds, because all control plane nodes have empty stores"
                .formatted(newMesh));
      }
      List<WorldRecord> worlds =
          buckets.worlds().stream().sorted(Comparator.comparing(WorldRecord::world)).toList();
      whenStored()
          .thenRun(() -> state.complete(new StoredState(first.epoch(), first.mesh(), worlds)));
    }
  }

  /**
   * Sends a node the Prepare or Accept that it still needs, unless an earlier request is
   * unanswered.
   */
  private void request(Term own, Status node) {
    boolean takesPart =
        own.nodes().contains(node.from())
            && (!acceptor.hasVoters() || Voters.of(own).hasVoter(node.store()));
    if (takesPart && acceptsEpoch(node, own) && !isUpToDate(node) && asked.add(node.from())) {
      context.send(
          node.from(),
          won.equals(term)
              ? new Accept(acceptor.self(), own, buckets.newerThan(node.versions()), hasMeshStopped)
              : new Prepare(acceptor.self(), own, buckets.versions()));
    }
  }

  private boolean isUpToDate(Status node) {
    return won.equals(term)
        ? buckets.newerThan(node.versions()).isEmpty()
        : node.promised().equals(term) && !buckets.lacksAnyOf(node.versions());
  }

  /**
   * Returns whether this leader still needs replies: to win its term, to commit a write, or to
   * bring a node up to date.
   */
  public boolean isWaiting() {
    return !hasResigned
        && !acceptor.controlPlaneNodes().isEmpty()
        && (won.isEmpty() || !won.equals(term) || !writes.isEmpty() || !awaited().isEmpty());
  }

  /**
   * Returns the nodes to probe: those that owe a reply. In a standalone mesh, returns all, because
   * any node may know of newer voters.
   */
  List<ClusterNode> toProbe() {
    if (!isWaiting()) {
      return List.of();
    }
    return acceptor.hasVoters() ? acceptor.controlPlaneNodes() : awaited();
  }

  /** Returns the nodes that owe this leader a reply. */
  private List<ClusterNode> awaited() {
    List<ClusterNode> done =
        replies().stream()
            .filter(node -> term.isEmpty() || isUpToDate(node))
            .map(Status::from)
            .toList();
    return acceptor.controlPlaneNodes().stream().filter(node -> !done.contains(node)).toList();
  }

  /**
   * Returns why the leader can't proceed, with the remedy: a member of an application's cluster is
   * silent, the nodes disagree about their mesh, or needed stores are missing. Empty if it can
   * proceed, or merely lacks a majority.
   */
  public Optional<String> obstacle() {
    if (objection.isPresent()) {
      return objection;
    } else if (!acceptor.hasVoters()) {
      return Optional.of(awaited())
          .filter(nodes -> !nodes.isEmpty())
          .map(SILENT_MEMBERS::formatted);
    }
    List<Status> all = acceptor.replies();
    if (all.size() > replies().size()) {
      return Optional.of(Refusals.mismatch(all));
    }
    Voters voters = known();
    if (all.size() < Voters.majority(voters.size()) || isSafe(voters, all)) {
      return Optional.empty();
    }
    List<String> lost = voters.missing(all).stream().map(Voter::address).toList();

    return Optional.of(
        lost.isEmpty()
            ? "waiting for all %d control plane nodes, because fewer than a majority of them have the mesh's state"
                .formatted(voters.size())
            : ("waiting for the stores that were last used at %s, which may have changes that the"
                    + " other nodes lack. Start one with its node. If they are gone for good, create"
                    + " a new mesh from a surviving store with `mesh restore`")
                .formatted(String.join(" and ", lost)));
  }

  /** Stops leading. The takeover and all pending and later writes fail with {@link Superseded}. */
  void resign() {
    if (!hasResigned && term.isPresent()) {
      context.log(
          "giving up term %s, because a newer takeover has begun".formatted(term.get().epoch()));
    }
    hasResigned = true;
    Superseded superseded = new Superseded(won.map(Term::epoch).orElse(new Epoch(0)));
    state.completeExceptionally(superseded);
    while (!writes.isEmpty()) {
      writes.remove().stored().completeExceptionally(superseded);
    }
  }
}
