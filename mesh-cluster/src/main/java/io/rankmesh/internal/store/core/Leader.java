package io.rankmesh.internal.store.core;

import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.controlplane.WorldStore.Superseded;
import io.rankmesh.internal.controlplane.core.NewerRecords;
import io.rankmesh.internal.protocol.ReplicaMessage.Accept;
import io.rankmesh.internal.protocol.ReplicaMessage.Prepare;
import io.rankmesh.internal.protocol.ReplicaMessage.Status;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.Term;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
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
 * The writer of the store for one control plane: the proposer of Multi-Paxos. After each input, it
 * compares the latest status of each node with its own state, and sends what the node lacks.
 *
 * <ol>
 *   <li>It begins a term when the replies are {@linkplain Quorum#isSafe safe}, so that a node
 *       without such replies disturbs nobody.
 *   <li>It wins the term when the promises are safe, and has then learned the newest buckets.
 *   <li>It writes all buckets again in that term, and then each change.
 * </ol>
 *
 * <p>It begins another term when a node joins. A node that has lost its state has also forgotten
 * its promises, so it must only catch up with a leader that others have confirmed since. That is
 * the recovery of Viewstamped Replication (Liskov and Cowling, 2012, section 4.3).
 */
public final class Leader {
  /** Ticks for which another node may try to win a higher term, before this one outbids it. */
  private static final int PATIENCE = 4;

  /** Lifts the epoch above that of a store that the mesh goes on without, in case it returns. */
  private static final long RECOVERY_GAP = 1_000_000;

  private final Replica replica;
  private final Replica.Context context;
  private final Takeover takeover;
  private final Buckets buckets = new Buckets();
  private final Set<ClusterNode> asked = new HashSet<>();
  private final Deque<Write> writes = new ArrayDeque<>();
  private final CompletableFuture<StoredState> state = new CompletableFuture<>();
  private Optional<Term> term = Optional.empty();
  private Optional<Term> won = Optional.empty();
  private long revision;
  private int ticksOutbid;
  private boolean hasMeshStopped;
  private boolean hasResigned;

  /**
   * What a takeover knows besides the stores.
   *
   * @param newMesh the id of the mesh, if neither a store nor a host has one
   * @param now the first epoch of such a mesh, to exceed those of earlier meshes on its hosts
   * @param hostMeshes the ids of the meshes that have used the hosts
   * @param hostEpoch the newest epoch that a host has seen
   * @param hostCopies the records that the hosts keep, by the id of their mesh
   */
  public record Takeover(
      String newMesh,
      Instant now,
      List<String> hostMeshes,
      Epoch hostEpoch,
      Map<String, List<WorldRecord>> hostCopies) {}

  private record Write(long revision, CompletableFuture<Void> stored) {}

  Leader(Replica replica, Replica.Context context, Takeover takeover) {
    this.replica = replica;
    this.context = context;
    this.takeover = takeover;
    replica.buckets().newerThan(Map.of()).forEach(buckets::putIfNewer);
  }

  /** Completes when a majority has the state in a new epoch, or fails with {@link Superseded}. */
  public CompletableFuture<StoredState> state() {
    return state;
  }

  /**
   * Replaces the records of some worlds. Completes when a majority has them, or fails with {@link
   * Superseded}. The {@link #state} must be complete.
   *
   * @param expired worlds that have stopped before this time may be forgotten
   */
  public CompletableFuture<Void> save(List<WorldRecord> records, Instant expired) {
    for (WorldRecord record : records) {
      edit(
          index(record.world()),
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
   * Tells all nodes to exit, and deletes the record that the mesh is being stopped. Those of the
   * stopped worlds remain for the next start. Completes like {@link #save}.
   */
  public CompletableFuture<Void> stopMesh() {
    hasMeshStopped = true;
    edit(index(WorldId.SYSTEM), worlds -> worlds.remove(WorldId.SYSTEM));
    return commit();
  }

  private static int index(WorldId world) {
    return Math.floorMod(world.name().hashCode(), Replica.BUCKETS);
  }

  private void edit(int index, Consumer<Map<WorldId, WorldRecord>> change) {
    Map<WorldId, WorldRecord> worlds = new TreeMap<>();
    buckets.worlds(index).forEach(record -> worlds.put(record.world(), record));
    change.accept(worlds);
    RecordVersion version = new RecordVersion(won.orElseThrow().epoch(), ++revision);
    buckets.putIfNewer(new Bucket(won.get().mesh(), index, version, List.copyOf(worlds.values())));
  }

  private CompletableFuture<Void> commit() {
    Write write = new Write(revision, new CompletableFuture<>());
    writes.add(write);
    advance();
    return write.stored();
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
    Quorum quorum = replica.quorum();
    if (meshes().size() == 1 && needsTerm(quorum) && isSafe(quorum, replies())) {
      begin(quorum);
    }
    if (term.isPresent() && !won.equals(term) && isSafe(quorum, promises())) {
      win();
    }
    if (term.isPresent()) {
      replies().forEach(reply -> request(term.get(), reply));
    }
    while (!writes.isEmpty() && acknowledgements(writes.peek()) >= quorum.majority()) {
      writes.remove().stored().complete(null);
    }
  }

  /** Returns the id of this node's mesh. A node without one needs all others to agree. */
  private List<String> meshes() {
    Stream<String> others =
        Stream.concat(
            replica.replies().stream().flatMap(reply -> reply.mesh().stream()),
            takeover.hostMeshes().stream().limit(1));
    List<String> known =
        replica.buckets().mesh().map(Stream::of).orElse(others).distinct().toList();
    return known.isEmpty() ? List.of(term.map(Term::mesh).orElse(takeover.newMesh())) : known;
  }

  /** Returns the latest status of each node, except those of other meshes. */
  private List<Status> replies() {
    List<String> meshes = meshes();
    return replica.replies().stream()
        .filter(reply -> reply.mesh().map(List::of).orElse(meshes).equals(meshes))
        .toList();
  }

  /** Returns the nodes that have promised the term, and whose buckets are known. */
  private List<Status> promises() {
    return replies().stream()
        .filter(reply -> reply.promised().equals(term) && !buckets.lacksAnyOf(reply.versions()))
        .toList();
  }

  private long acknowledgements(Write write) {
    if (!won.equals(term)) {
      return 0;
    }
    // A node gets all buckets that it lacks at once, so its newest one stands for all.
    RecordVersion needed = new RecordVersion(term.orElseThrow().epoch(), write.revision());
    return promises().stream()
        .filter(reply -> reply.versions().values().stream().anyMatch(v -> v.compareTo(needed) >= 0))
        .count();
  }

  private boolean isSafe(Quorum quorum, List<Status> replies) {
    return quorum.isSafe(replies, isForced(replies) && !state.isDone());
  }

  /** The forced node need not be the one that takes over. */
  private static boolean isForced(List<Status> replies) {
    return replies.stream().anyMatch(Status::isForced);
  }

  private boolean isSuperseded() {
    return (term.isPresent() && !meshes().contains(term.get().mesh()))
        || (won.isPresent()
            && replies().stream()
                .map(reply -> Replica.epoch(Optional.empty(), reply.versions()))
                .anyMatch(written -> written.compareTo(won.get().epoch()) > 0));
  }

  private boolean isOutbid(Term own) {
    return replies().stream()
        .anyMatch(reply -> !mayJoin(reply, own) && own.nodes().contains(reply.from()));
  }

  /** Once a term is won, it also replaces the promise of another term with the same epoch. */
  private boolean mayJoin(Status node, Term own) {
    int order = own.epoch().compareTo(Replica.epoch(node.promised(), node.versions()));
    return own.nodes().contains(node.from())
        && (order > 0 || (order == 0 && (won.equals(term) || node.promised().equals(term))));
  }

  private boolean needsTerm(Quorum quorum) {
    return term.isEmpty()
        || ticksOutbid > PATIENCE
        || !Set.copyOf(term.get().nodes()).equals(Set.copyOf(quorum.nodes(replies())));
  }

  private void begin(Quorum quorum) {
    String mesh = meshes().get(0);
    long newest =
        Stream.concat(
                replies().stream().map(reply -> Replica.epoch(reply.promised(), reply.versions())),
                Stream.of(term.map(Term::epoch).orElse(takeover.hostEpoch())))
            .mapToLong(Epoch::value)
            .max()
            .orElseThrow();
    long epoch =
        mesh.equals(takeover.newMesh()) && won.isEmpty()
            ? Math.max(newest + 1, takeover.now().toEpochMilli())
            : newest + (isRecovery(replies()) ? RECOVERY_GAP : 1);
    term = Optional.of(new Term(mesh, new Epoch(epoch), replica.self(), quorum.nodes(replies())));
    ticksOutbid = 0;
    asked.clear();
  }

  private boolean isRecovery(List<Status> replies) {
    return won.isEmpty()
        && !meshes().contains(takeover.newMesh())
        && (isForced(replies) || Quorum.mayLackChanges(replies));
  }

  private void win() {
    if (isRecovery(promises())) {
      context.warn(
          "taking over without the former stores of some nodes; changes that only they had are"
              + " lost, unless a host has a copy");
    }
    boolean isFirst = won.isEmpty();
    won = term;
    asked.clear();
    for (int index = 0; index < Replica.BUCKETS; index++) {
      edit(index, worlds -> {});
    }
    if (isFirst) {
      adoptHostCopies();
      Term first = won.orElseThrow();
      List<WorldRecord> worlds =
          buckets.worlds().stream().sorted(Comparator.comparing(WorldRecord::world)).toList();
      Write write = new Write(revision, new CompletableFuture<>());
      write
          .stored()
          .thenRun(() -> state.complete(new StoredState(first.epoch(), first.mesh(), worlds)));
      writes.add(write);
    }
  }

  private void adoptHostCopies() {
    List<WorldRecord> copies =
        takeover.hostCopies().getOrDefault(won.orElseThrow().mesh(), List.of());
    for (WorldRecord copy : NewerRecords.of(copies, buckets.worlds())) {
      context.warn(
          "world %s: taken over from its hosts, because the stores have an older record or none"
              .formatted(copy.world()));
      edit(index(copy.world()), worlds -> worlds.put(copy.world(), copy));
    }
  }

  /** Sends a node what it lacks, unless it has not replied to the last request. */
  private void request(Term own, Status node) {
    if (mayJoin(node, own) && !isUpToDate(node) && asked.add(node.from())) {
      context.send(
          node.from(),
          won.equals(term)
              ? new Accept(replica.self(), own, buckets.newerThan(node.versions()), hasMeshStopped)
              : new Prepare(replica.self(), own, buckets.versions()));
    }
  }

  private boolean isUpToDate(Status node) {
    return won.equals(term)
        ? buckets.newerThan(node.versions()).isEmpty()
        : node.promised().equals(term) && !buckets.lacksAnyOf(node.versions());
  }

  /** Returns whether a write waits, or a member lacks a part of the state. */
  boolean isWaiting() {
    return !hasResigned
        && (won.isEmpty()
            || !won.equals(term)
            || !writes.isEmpty()
            || replies().stream().filter(this::isUpToDate).count()
                < replica.quorum().members().size());
  }

  /** Returns why the replies are not safe although they are a majority, with the remedy. */
  public Optional<String> obstacle() {
    Quorum quorum = replica.quorum();
    List<Status> all = replica.replies();
    if (all.size() > replies().size()) {
      List<String> stores =
          all.stream()
              .flatMap(node -> node.mesh().map(id -> node.from().address() + " has " + id).stream())
              .toList();
      return Optional.of(
          ("the stores of the nodes and the copies on the hosts belong to different meshes: %s, and"
                  + " the hosts have %s. Restart each node of another mesh with an empty store")
              .formatted(String.join(", ", stores), takeover.hostMeshes()));
    }
    if (all.size() < quorum.majority() || quorum.awaitsFormerMembers() || isSafe(quorum, all)) {
      return Optional.empty();
    }
    List<String> missing = quorum.missing(all);
    return Optional.of(
        ("waiting for %s, which may have changes that the other nodes lack, because they were"
                + " restarted or have lost their stores. Start it with its store. To go on without"
                + " those changes, start it, or a new node in its place, with an empty store")
            .formatted(
                missing.isEmpty()
                    ? "a further control plane node"
                    : String.join(" and ", missing)));
  }

  /** Fails everything that waits, now and later. */
  void resign() {
    hasResigned = true;
    Superseded superseded = new Superseded(won.map(Term::epoch).orElse(takeover.hostEpoch()));
    state.completeExceptionally(superseded);
    while (!writes.isEmpty()) {
      writes.remove().stored().completeExceptionally(superseded);
    }
  }
}
