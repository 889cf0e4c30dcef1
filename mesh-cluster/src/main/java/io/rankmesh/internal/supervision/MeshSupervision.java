package io.rankmesh.internal.supervision;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;

import io.rankmesh.FailurePolicy;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshFailure;
import io.rankmesh.Restarts;
import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The state of an actor mesh as its owner sees it. Records each member failure once, with its
 * cause, and decides what the {@link MeshSupervisor} does next: which members to restart, and when
 * the mesh has failed.
 */
final class MeshSupervision {
  private final String mesh;
  private final FailurePolicy policy;
  private final Duration lease;
  private final Restarts limit;
  private final LongSupplier nanoTime;
  private final Map<ProcId, Member> members = new TreeMap<>();
  private final List<MemberFailure> failures = new ArrayList<>();
  private Optional<Member> givenUp = Optional.empty();
  private Optional<TerminationCause> unreported = Optional.empty(); // as no member was running
  private int running;
  private Stage stage = Stage.RUNNING;
  private Optional<Long> renewedAt = Optional.empty();

  /** The next step of the supervisor. */
  enum Next {
    CONTINUE,
    /** Stop the members that have not failed, then call {@link #afterStop}. */
    STOP_REST,
    /** All members have terminated and the mesh has failed. */
    FAIL,
    /** All members have stopped gracefully. */
    STOPPED
  }

  private enum Stage {
    RUNNING,
    STOPPING_GRACEFULLY,
    STOPPING_REST
  }

  private enum MemberStage {
    RUNNING,
    /** The proc is lost and may be restarted. */
    WAITING,
    /** The member has terminated and its proc is running, so the member can be restarted. */
    DUE,
    STARTING,
    /** The start has failed and is retried after a backoff. */
    BACKING_OFF
  }

  /**
   * A member of a mesh, as its owner sees it.
   *
   * @param startedAt start time on the clock of its proc; earlier failures are those of a
   *     predecessor
   * @param incarnation start number of its proc's incarnation
   */
  record MeshMember(ActorId actor, Instant startedAt, long incarnation) {}

  private record Death(long at, MemberFailure failure) {}

  /** One rank of the mesh. */
  private static final class Member {
    private final Deque<Death> deaths = new ArrayDeque<>(); // within the window of the limit
    private MeshMember latest;
    private MemberStage stage = MemberStage.RUNNING;
    private long incarnation; // newest known incarnation of the proc
    private Optional<MemberFailure> failure = Optional.empty(); // since its latest start
    private Optional<String> startError = Optional.empty(); // while it is backing off
    private final List<WorldEvent.Change> deferred = new ArrayList<>(); // while it is starting

    Member(MeshMember first) {
      this.latest = first;
      this.incarnation = first.incarnation();
    }

    List<MemberFailure> failures() {
      return deaths.stream().map(Death::failure).toList();
    }
  }

  /**
   * Creates the state of an actor mesh whose members are all running.
   *
   * @param limit how often a member is restarted with {@link FailurePolicy#REPLACE_RANK}
   */
  MeshSupervision(
      String mesh,
      FailurePolicy policy,
      Duration lease,
      Collection<MeshMember> members,
      Restarts limit,
      LongSupplier nanoTime) {
    this.mesh = mesh;
    this.policy = policy;
    this.lease = lease;
    this.limit = limit;
    this.nanoTime = nanoTime;
    add(members);
  }

  /** Adds running members. Ignores those that another resize has already added. */
  void add(Collection<MeshMember> added) {
    for (MeshMember member : added) {
      if (members.putIfAbsent(member.actor().owner(), new Member(member)) == null) {
        running++;
      }
    }
  }

  /** Returns the procs that have no member. */
  List<ProcId> without(List<ProcId> procs) {
    return procs.stream().filter(proc -> !hasMember(proc)).toList();
  }

  /** Returns whether a member is the current one of its rank, and has not failed or stopped. */
  boolean isRunning(MeshMember started) {
    return isKeptAlive()
        && member(started.actor().owner())
            .filter(member -> member.latest == started && member.stage == MemberStage.RUNNING)
            .isPresent();
  }

  boolean hasMember(ProcId proc) {
    return members.containsKey(proc);
  }

  /** Records changes of the world. Returns the new failures of members. */
  List<MemberFailure> changed(List<WorldEvent.Change> changes) {
    List<MemberFailure> news = new ArrayList<>();
    for (WorldEvent.Change change : changes) {
      if (change instanceof WorldEvent.ActorFailed actor) {
        member(actor.failed().actor().owner()).ifPresent(member -> apply(member, change, news));
      } else if (change instanceof WorldEvent.ProcLost proc
          && proc.health() instanceof ProcHealth.Removed) {
        remove(proc.proc());
      } else if (change instanceof WorldEvent.ProcLost proc) {
        member(proc.proc()).ifPresent(member -> apply(member, change, news));
      } else if (change instanceof WorldEvent.ProcJoined proc) {
        member(proc.proc()).ifPresent(member -> apply(member, change, news));
      }
    }
    return news;
  }

  private void apply(Member member, WorldEvent.Change change, List<MemberFailure> news) {
    if (member.stage == MemberStage.STARTING) {
      member.deferred.add(change);
    } else if (change instanceof WorldEvent.ActorFailed actor) {
      failed(member, actor.failed(), news);
    } else if (change instanceof WorldEvent.ProcLost proc) {
      lost(member, proc.health(), news);
    } else if (change instanceof WorldEvent.ProcJoined proc) {
      placed(member, proc.incarnation().start(), news);
    }
  }

  /** Removes the member of a proc that is no longer part of the world. This is not a failure. */
  private void remove(ProcId proc) {
    Member removed = members.remove(proc);
    if (removed != null) {
      running -= removed.stage == MemberStage.RUNNING ? 1 : 0;
      failures.removeIf(failure -> failure.actor().owner().equals(proc));
    }
  }

  private Optional<Member> member(ProcId proc) {
    return Optional.ofNullable(members.get(proc));
  }

  /** Records a failed actor on the proc of a member. The actor may belong to another mesh. */
  private void failed(Member member, FailedActor failed, List<MemberFailure> news) {
    if (member.stage == MemberStage.RUNNING
        && member.latest.actor().equals(failed.actor())
        && !failed.at().isBefore(member.latest.startedAt())) {
      enter(member, MemberStage.DUE);
      fail(member, "failed: " + failed.cause(), Optional.empty(), failed.at(), news);
    }
  }

  /** A member that restarts has not failed if its proc was stopped on request. */
  private void lost(Member member, ProcHealth health, List<MemberFailure> news) {
    boolean isPlanned = policy == FailurePolicy.REPLACE_RANK && health.isStoppedOnRequest();
    if (!isPlanned && (member.failure.isEmpty() || member.stage == MemberStage.BACKING_OFF)) {
      String cause = "proc " + member.latest.actor().owner() + " " + health;
      fail(member, cause, Optional.of(health), at(health), news);
    }
    enter(member, MemberStage.WAITING);
  }

  private void enter(Member member, MemberStage next) {
    running +=
        (next == MemberStage.RUNNING ? 1 : 0) - (member.stage == MemberStage.RUNNING ? 1 : 0);
    member.stage = next;
  }

  /**
   * Records the incarnation in which a proc runs. A member of an earlier incarnation is marked as
   * lost, unless it already was.
   */
  private void placed(Member member, long incarnation, List<MemberFailure> news) {
    if (incarnation <= member.incarnation) {
      return;
    }
    if (member.stage == MemberStage.RUNNING) {
      lost(member, SUPERSEDED, news);
    }
    member.incarnation = incarnation;
    enter(member, MemberStage.DUE);
  }

  /** Returns when a proc exited, or the time of the last failure if that is unknown. */
  private Instant at(ProcHealth health) {
    Optional<Instant> at =
        health instanceof ProcHealth.Exited exited ? exited.exit().at() : Optional.empty();
    return at.orElseGet(this::lastFailureAt);
  }

  private Instant lastFailureAt() {
    return failures.isEmpty() ? Instant.EPOCH : failures.get(failures.size() - 1).at();
  }

  /** Counts a failure, and gives up on the first member that exceeds the restart limit. */
  private void fail(
      Member member,
      String cause,
      Optional<ProcHealth> proc,
      Instant at,
      List<MemberFailure> news) {
    MemberFailure failure = new MemberFailure(member.latest.actor(), cause, proc, at);
    member.failure = Optional.of(failure);
    news.add(failure);
    failures.add(failure);
    long now = nanoTime.getAsLong();
    member.deaths.add(new Death(now, failure));
    forgetOldDeaths(member, now);
    if (member.deaths.size() > limit.max() && givenUp.isEmpty()) {
      givenUp = Optional.of(member);
    }
  }

  private void forgetOldDeaths(Member member, long now) {
    member.deaths.removeIf(death -> now - death.at() > limit.window().toNanos());
  }

  /** Returns the procs whose members must be restarted now. Each is returned once. */
  List<ProcId> takeDue() {
    List<ProcId> due = new ArrayList<>();
    if (stage == Stage.RUNNING
        && policy == FailurePolicy.REPLACE_RANK
        && givenUp.isEmpty()
        && running < members.size()) {
      members.forEach(
          (proc, member) -> {
            if (member.stage == MemberStage.DUE) {
              member.stage = MemberStage.STARTING;
              due.add(proc);
            }
          });
    }
    return due;
  }

  /** Records that a member has restarted. Returns its failures since then. */
  List<MemberFailure> restarted(MeshMember started) {
    Member member = members.get(started.actor().owner());
    member.latest = started;
    member.incarnation = started.incarnation();
    member.failure = Optional.empty();
    enter(member, MemberStage.RUNNING);
    failures.removeIf(failure -> failure.actor().equals(started.actor()));
    for (int i = member.deferred.size() - 1; i >= 0; i--) {
      if (member.deferred.get(i) instanceof WorldEvent.ProcJoined joined
          && joined.incarnation().start() <= started.incarnation()) {
        member.deferred.subList(0, i).clear(); // they concern earlier incarnations
        break;
      }
    }
    return applyDeferred(member);
  }

  /**
   * Records that a member could not be restarted. Whether this is a failure is known only after the
   * backoff, because the proc may have been stopped on request.
   *
   * @param error empty if the proc is stopping, so that its loss will be reported
   */
  List<MemberFailure> restartFailed(ProcId proc, Optional<String> error) {
    Member member = members.get(proc);
    member.startError = error;
    enter(member, MemberStage.BACKING_OFF);
    return applyDeferred(member);
  }

  private List<MemberFailure> applyDeferred(Member member) {
    List<MemberFailure> news = new ArrayList<>();
    member.deferred.forEach(change -> apply(member, change, news));
    member.deferred.clear();
    return news;
  }

  /** Counts the failed start of a member whose proc still runs, and makes it due for another. */
  List<MemberFailure> backoffElapsed(ProcId proc) {
    List<MemberFailure> news = new ArrayList<>();
    Member member = members.get(proc);
    if (member != null && member.stage == MemberStage.BACKING_OFF) {
      enter(member, MemberStage.DUE);
      member.startError.ifPresent(
          why ->
              fail(
                  member,
                  "could not be restarted: " + why,
                  Optional.empty(),
                  lastFailureAt(),
                  news));
    }
    return news;
  }

  /** Returns the notification for the member of a proc, before it is {@link #restarted}. */
  MemberReplacement replacement(ProcId proc) {
    Member member = members.get(proc);
    forgetOldDeaths(member, nanoTime.getAsLong());
    return new MemberReplacement(member.latest.actor(), member.failure, member.deaths.size());
  }

  /** Returns whether a member that was stopped on request is being restarted on its new proc. */
  boolean isReplacingOnRequest() {
    return stage == Stage.RUNNING
        && running < members.size()
        && members.values().stream()
            .filter(member -> member.failure.isEmpty())
            .anyMatch(m -> m.stage != MemberStage.RUNNING && m.stage != MemberStage.WAITING);
  }

  /**
   * Records the termination of the world. Unless the world was stopped on request, the remaining
   * members have failed with it.
   */
  List<MemberFailure> worldTerminated(TerminationCause cause) {
    List<MemberFailure> news = new ArrayList<>();
    if (stage == Stage.RUNNING && cause.isRequested()) {
      stage = Stage.STOPPING_GRACEFULLY;
    } else if (stage == Stage.RUNNING) {
      members.values().stream()
          .filter(member -> member.failure.isEmpty())
          .map(member -> member.latest.actor())
          .map(
              actor ->
                  new MemberFailure(
                      actor, "the world " + cause.how(), Optional.empty(), lastFailureAt()))
          .forEach(news::add);
      failures.addAll(news);
      unreported = Optional.of(cause).filter(any -> news.isEmpty());
    }
    return news;
  }

  /** Returns the next step after member failures. */
  Next afterFailures() {
    if (members.isEmpty() && stage == Stage.RUNNING) {
      return Next.STOPPED; // all its ranks were removed
    }
    if (failures.isEmpty() || stage != Stage.RUNNING) {
      return Next.CONTINUE;
    }
    boolean continues =
        switch (policy) {
          case FAIL_MESH -> false;
          case FAIL_RANK -> running > 0;
          case REPLACE_RANK -> givenUp.isEmpty();
        };
    if (continues) {
      return Next.CONTINUE;
    }
    if (running == 0 && policy != FailurePolicy.REPLACE_RANK) {
      return Next.FAIL;
    }
    stage = Stage.STOPPING_REST;
    return Next.STOP_REST;
  }

  /** Records a request to stop the mesh. Returns false if the mesh is already being stopped. */
  boolean stopping() {
    if (stage != Stage.RUNNING) {
      return false;
    }
    stage = Stage.STOPPING_GRACEFULLY;
    return true;
  }

  /** Returns the next step after the members have been stopped or their world has terminated. */
  Next afterStop() {
    return stage == Stage.STOPPING_GRACEFULLY || failures.isEmpty() ? Next.STOPPED : Next.FAIL;
  }

  /** Returns whether the leases of the members must be renewed. */
  boolean isKeptAlive() {
    return stage == Stage.RUNNING;
  }

  /**
   * Records a renewal of the leases.
   *
   * @param now current time in nanoseconds
   * @return the time since the previous renewal, if longer than a lease
   */
  Optional<Duration> renewed(long now) {
    Optional<Duration> late =
        renewedAt.map(then -> Duration.ofNanos(now - then)).filter(d -> d.compareTo(lease) > 0);
    renewedAt = Optional.of(now);
    return late;
  }

  /** Returns all failures so far in order of arrival, except those of members replaced since. */
  List<MemberFailure> failures() {
    return List.copyOf(failures);
  }

  /** Returns the failure of the mesh. */
  MeshFailure failure() {
    if (unreported.isPresent()) {
      String why = ": the world " + unreported.get().how();
      return new MeshFailure(mesh, why, failures.get(0).rank(), failures);
    }
    if (policy != FailurePolicy.REPLACE_RANK || givenUp.isEmpty()) {
      return new MeshFailure(mesh, failures);
    }
    List<MemberFailure> counted = givenUp.get().failures();
    ProcId proc = givenUp.get().latest.actor().owner();
    List<MemberFailure> all = new ArrayList<>(counted);
    failures.stream().filter(failure -> !failure.actor().owner().equals(proc)).forEach(all::add);
    int rank = proc.rank().value();
    String why =
        ": rank %s has failed %s times within %s s; the restart limit is %s"
            .formatted(rank, counted.size(), limit.window().toSeconds(), limit.max());
    return new MeshFailure(mesh, why, rank, all);
  }
}
