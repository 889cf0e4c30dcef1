package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.controlplane.Reports;
import io.rankmesh.internal.controlplane.core.DurableCommits;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** One incarnation of the control plane. Uses the core in the same steps as the actor. */
final class Plane {
  final Node node;
  private final Mesh mesh;
  private final long skew;
  private final ClusterView view;
  private final PlaneEffects effects;
  private final AnnounceRequests announceRequests;
  private final List<Runnable> stash = new ArrayList<>();
  private final List<Runnable> early = new ArrayList<>();
  private Worlds worlds;
  private DurableCommits commits;
  private Epoch epoch;
  private boolean isTakingOver;
  private boolean isSaving;
  private long writes;

  Plane(Mesh mesh, Node node, long skew) {
    this.mesh = mesh;
    this.node = node;
    this.skew = skew;
    this.view = new ClusterView(mesh, node, this::onMember);
    this.effects = new PlaneEffects(mesh, this);
    this.announceRequests = new AnnounceRequests(mesh, this);
  }

  void start() {
    mesh.store.takeOver(node, this::load);
  }

  private void load(Epoch begun, List<WorldRecord> records) {
    epoch = begun;
    worlds = new Worlds(epoch, Times.LIMITS);
    commits = new DurableCommits(worlds, this::save, effects::run, event -> {});
    node.later(Times.TAKEOVER_TIMEOUT, this::takeoverTimedOut);
    mesh.clock.say("%s loads the state", this);
    worlds.load(records, now());
    effects.onLoaded(snapshot());
    commits.stored().loaded();
    isTakingOver = !worlds.hasTakenOver();
    commit();
    if (isNewest()) {
      mesh.checker.worlds.loaded(snapshot());
    }
    Set<ClusterNode> stored = worlds.hosts().nodes();
    stash.forEach(Runnable::run);
    stash.clear();
    view.begin(stored);
  }

  private void takeoverTimedOut() {
    if (isTakingOver) {
      mesh.clock.say("%s: the takeover has timed out", this);
      mesh.seen.add("takeover timed out");
      worlds.takeoverTimedOut(now());
      commit();
    }
  }

  private void save(List<WorldRecord> records) {
    isSaving = true;
    mesh.checker.changes.saving(this, records);
    long write = ++writes;
    node.later(
        Times.SLOW_WRITE,
        () -> {
          if (write == writes) {
            commits.overdue();
          }
        });
    mesh.store.save(
        node,
        epoch,
        records,
        saved -> {
          if (saved) {
            isSaving = false;
            commits.saved();
          } else {
            mesh.clock.say("%s: superseded", this);
            mesh.seen.add("superseded");
            mesh.leavesForGood(node);
          }
        });
  }

  /** Returns whether changed records may be waiting for the previous write. */
  boolean isSaving() {
    return isSaving;
  }

  boolean hasTakenOver() {
    return worlds != null && !isTakingOver;
  }

  Epoch epoch() {
    return epoch;
  }

  Worlds worlds() {
    return worlds;
  }

  MeshState state() {
    return worlds.hosts().state();
  }

  /** Returns whether this control plane has not heard yet that a node is gone for good. */
  boolean sees(Node other) {
    return view.contains(other);
  }

  /** Returns the causes that the subscribers of a world have been sent. */
  List<WorldCause> publishedCauses(WorldId world) {
    return effects.publishedCauses(world);
  }

  List<WorldSnapshot> snapshot() {
    return worlds.snapshot(SnapshotFilter.all());
  }

  Optional<WorldSnapshot> snapshot(WorldId world) {
    return worlds
        .snapshot(new SnapshotFilter(List.of(world), Labels.none(), Labels.none()))
        .stream()
        .findAny();
  }

  /** Returns whether its decisions can still take effect. */
  boolean isNewest() {
    return node.isAlive() && mesh.store.isNewest(epoch);
  }

  Instant now() {
    return mesh.start.plusMillis(mesh.clock.now() + skew);
  }

  void lookAtCluster() {
    if (worlds != null) {
      view.update();
    }
  }

  /** Receives a message, which waits until the takeover is complete. */
  void receive(Runnable message) {
    if (worlds == null) {
      stash.add(message);
    } else {
      message.run();
    }
  }

  /** Receives a request whose answer needs the state of all procs. */
  void receiveRequest(Runnable message) {
    receive(() -> {
      if (isTakingOver) {
        early.add(message);
      } else {
        message.run();
      }
    });
  }

  private void commit() {
    commit(() -> {});
  }

  void commit(Runnable reply) {
    commits.submit(reply, now());
    if (mesh.hasServices() && isNewest()) {
      mesh.checker.placement.decided(this);
      mesh.checker.replicas.decided(this);
      mesh.checker.deletions.decided(this);
    }
    if (isNewest() && worlds.hasTakenOver() && !mesh.checker.changes.open().isEmpty()) {
      mesh.checker.changes.review(this).ifPresent(whenStored -> commits.submit(whenStored, now()));
    }
    if (isTakingOver && worlds.hasTakenOver()) {
      mesh.clock.say("%s: has taken over", this);
      mesh.seen.add("taken over");
      isTakingOver = false;
      if (isNewest()) {
        mesh.checker.changes.checkOutcomes(this);
      }
      List<Runnable> waiting = List.copyOf(early);
      early.clear();
      waiting.forEach(Runnable::run);
    }
  }

  private void onMember(MembershipEvent event) {
    mesh.clock.say("%s: %s", this, event);
    if (event instanceof MembershipEvent.NodeRemoved removed) {
      announceRequests.forget(removed.node());
    }
    Reports.apply(event, worlds, now());
    commit();
    if (event instanceof MembershipEvent.HostUp up) {
      announceRequests.poll(up.node());
    }
  }

  void onHost(HostMessage.Announcement announcement) {
    HostNode host = announcement.host();
    if (announceRequests.hasAnswered(host.incarnation().nodeUid())) {
      worlds.hosts().reported(host, announcement.procs(), now());
      worlds.services().announced(announcement);
      commit();
    }
  }

  /** Returns whether the host need not wait any longer. */
  boolean onAboutToLeave(SimulatedHost host) {
    boolean isReleased = worlds.hosts().aboutToLeave(host.node.id);
    if (isReleased) {
      mesh.checker.switches.released(this, host);
    }
    return isReleased;
  }

  void onDeadline(Effect.StartDeadline start) {
    commits.expired(start, now());
    commit();
  }

  void onJoin(JoinRequest request, Consumer<JoinReply> replyTo) {
    JoinReply reply = worlds.join(request, now());
    commit(() -> replyTo.accept(reply));
  }

  /** Handles an input that has no reply. */
  void on(BiConsumer<Worlds, Instant> input) {
    on(input, () -> {});
  }

  void on(BiConsumer<Worlds, Instant> input, Runnable reply) {
    input.accept(worlds, now());
    commit(reply);
  }

  /** Answers from the stored state if a write is overdue. */
  void onSnapshot(Consumer<List<WorldSnapshot>> replyTo) {
    if (!commits.isOverdue()) {
      List<WorldSnapshot> current = snapshot();
      commit(() -> replyTo.accept(current));
    } else if (commits.stored().isKnown()) {
      mesh.seen.add("query during an overdue write");
      List<WorldSnapshot> stored = commits.view(SnapshotFilter.all()).worlds();
      commits.bypass(() -> replyTo.accept(stored), now());
    }
  }

  /** Returns whether it has stored a complete state, from which it can answer queries. */
  boolean hasStoredState() {
    return hasTakenOver() && commits.stored().isKnown();
  }

  void onCreate(WorldRequest spec, Consumer<UpsertWorldReply> replyTo) {
    UpsertWorldReply reply = worlds.upsert(spec, now());
    commit(() -> replyTo.accept(reply));
  }

  void onChange(String id, Change change, Consumer<ChangeReply> replyTo) {
    List<WorldSnapshot> before = snapshot();
    ChangeReply reply = worlds.apply(id, change, now());
    if (mesh.hasServices() && reply instanceof ChangeReply.Accepted) {
      mesh.checker.switches.accepted(this, change);
    }
    Runnable sent =
        isNewest() && !mesh.hasServices()
            ? mesh.checker.changes.applied(this, id, change, reply, before)
            : () -> {};
    commit(() -> {
      sent.run();
      replyTo.accept(reply);
    });
  }

  void onProgress(Generation generation, Consumer<Progress> replyTo) {
    Progress progress = worlds.progress(generation);
    commit(() -> replyTo.accept(progress));
  }

  void onStop(StopScope scope, Duration timeout, boolean awaitOutcome, Runnable replyTo) {
    Consumer<ShutdownReport> caller =
        report -> {
          mesh.checker.worlds.stopReported(report);
          replyTo.run();
        };
    worlds.stop(scope, Optional.of(timeout), awaitOutcome ? Optional.of(caller) : Optional.empty());
    commit(awaitOutcome ? () -> {} : replyTo);
  }

  void onSubscribe(EventChecker watcher) {
    if (!effects.renew(watcher)) {
      var current =
          new WorldUpdate.State(
              worlds.version(),
              new SystemSnapshot(
                  snapshot(),
                  List.of(),
                  List.of(),
                  "mesh",
                  worlds.version().epoch(),
                  Optional.empty(),
                  worlds.ended(SnapshotFilter.all())),
              false);
      commit(() -> effects.subscribe(watcher, current));
    }
  }

  @Override
  public String toString() {
    return "control plane " + epoch + " on " + node;
  }
}
