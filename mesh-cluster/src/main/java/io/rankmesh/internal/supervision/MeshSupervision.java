package io.rankmesh.internal.supervision;

import static java.util.Objects.requireNonNull;

import io.rankmesh.FailurePolicy;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshFailure;
import io.rankmesh.Restarts;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.client.WorldDirectory;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * The state of an actor mesh as its owner sees it. Applies the {@link FailurePolicy} to the
 * failures of its {@linkplain SupervisedRank ranks}: decides which members to restart, and when the
 * mesh has failed. Methods that record an event return the member failures that it reveals.
 */
final class MeshSupervision implements WorldDirectory.Owner {
  private final String mesh;
  private final FailurePolicy policy;
  private final Restarts limit;
  private final LongSupplier nanoTime;
  private final Map<ProcId, SupervisedRank> ranks = new TreeMap<>();
  private final Map<ProcId, SupervisedRank> down = new TreeMap<>();
  private final Map<ProcId, List<Death>> deaths = new HashMap<>();
  private final List<MemberFailure> failures = new ArrayList<>();
  private Optional<ProcId> givenUp = Optional.empty();

  /** Why the world has terminated, if no member was running to fail with that cause. */
  private Optional<TerminationCause> unreported = Optional.empty();

  private Stage stage = Stage.RUNNING;
  private CachedWorld world;

  /** The next step of the supervisor. */
  enum Next {
    CONTINUE,
    /** Stop the members, then call {@link #afterStop}. */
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

  private record Death(long at, MemberFailure failure) {}

  /**
   * Creates the state of an actor mesh whose members are all running.
   *
   * @param limit how often a member is restarted with {@link FailurePolicy#REPLACE_RANK}
   */
  MeshSupervision(
      String mesh,
      CachedWorld world,
      FailurePolicy policy,
      Collection<MeshMember> members,
      Restarts limit,
      LongSupplier nanoTime) {
    this.mesh = mesh;
    this.world = world;
    this.policy = policy;
    this.limit = limit;
    this.nanoTime = nanoTime;
    for (MeshMember member : members) {
      ranks.put(member.proc(), new SupervisedRank(member, restarts(), this::lastFailureAt));
    }
  }

  @Override
  public boolean hasMemberOn(ProcInfo proc) {
    SupervisedRank rank = requireNonNull(ranks.get(proc.proc()));
    return rank.stage() == SupervisedRank.Stage.RUNNING
        && rank.latest().incarnation() == proc.incarnation().number();
  }

  /**
   * Applies a new state of the world to the members on the changed ranks, and returns their new
   * failures.
   */
  List<MemberFailure> observe(CachedWorld state, IntStream changed) {
    world = state;
    return changed.mapToObj(world.id()::proc).flatMap(proc -> observe(proc).stream()).toList();
  }

  private List<MemberFailure> observe(ProcId proc) {
    return update(proc, rank -> List.of());
  }

  /**
   * Updates the member of a proc, and returns its new failures. They count toward the restart
   * limit, except for the loss of the proc, which its world limits.
   */
  List<MemberFailure> update(ProcId proc, Function<SupervisedRank, List<MemberFailure>> input) {
    SupervisedRank rank = ranks.get(proc);
    if (rank == null) {
      return List.of();
    }
    List<MemberFailure> news = new ArrayList<>(input.apply(rank));
    news.addAll(rank.observe(world.rank(proc.rank().value())));
    down.compute(proc, (same, was) -> rank.stage() == SupervisedRank.Stage.RUNNING ? null : rank);
    failures.addAll(news);
    for (MemberFailure failure : news) {
      if (failure.proc().isPresent()) {
        continue;
      }
      deaths
          .computeIfAbsent(proc, first -> new ArrayList<>())
          .add(new Death(nanoTime.getAsLong(), failure));
      if (givenUp.isEmpty() && restarts() && recentDeaths(proc) > limit.max()) {
        givenUp = Optional.of(proc);
      }
    }
    return List.copyOf(news);
  }

  /**
   * Returns how often the member of a proc has failed within the restart window. Forgets older
   * failures.
   */
  private int recentDeaths(ProcId proc) {
    long now = nanoTime.getAsLong();
    List<Death> recent = deaths.getOrDefault(proc, new ArrayList<>());
    recent.removeIf(death -> Duration.ofNanos(now - death.at()).compareTo(limit.window()) > 0);
    return recent.size();
  }

  /**
   * Marks the members that can be restarted now as starting. Returns their procs and incarnation
   * numbers, so that the caller can spawn them.
   */
  Map<ProcId, Long> takeDue() {
    Map<ProcId, Long> due = new TreeMap<>();
    if (isKeptAlive() && restarts() && givenUp.isEmpty()) {
      down.values().stream()
          .filter(rank -> rank.stage() == SupervisedRank.Stage.DUE)
          .forEach(rank -> due.put(rank.latest().proc(), rank.incarnation()));
    }
    due.keySet().forEach(proc -> requireNonNull(ranks.get(proc)).beginStart());
    return due;
  }

  /**
   * Returns the event that tells the owner of a member's restart. Call it before {@link
   * #restarted}, which clears the member's failure.
   */
  MemberReplacement replacement(ProcId proc) {
    SupervisedRank rank = requireNonNull(ranks.get(proc));
    return new MemberReplacement(rank.latest().actor(), rank.failure(), recentDeaths(proc));
  }

  List<MemberFailure> restarted(MeshMember successor) {
    forgetFailures(successor.proc());
    requireNonNull(ranks.get(successor.proc())).restarted(successor);
    return observe(successor.proc());
  }

  /**
   * Records that the restart of a member has failed, and returns any new failures of that member.
   *
   * @param error empty if the proc is stopping
   */
  List<MemberFailure> restartFailed(ProcId proc, Optional<String> error) {
    requireNonNull(ranks.get(proc)).restartFailed(error);
    return observe(proc);
  }

  /** Returns whether a member that was stopped on request is being restarted on its new proc. */
  boolean isReplacingOnRequest() {
    return isKeptAlive()
        && down.values().stream()
            .anyMatch(
                rank -> rank.failure().isEmpty() && rank.stage() != SupervisedRank.Stage.WAITING);
  }

  /**
   * Returns the failures of the members that have ended with their world; none if it was stopped on
   * request.
   */
  List<MemberFailure> worldTerminated(TerminationCause cause) {
    List<MemberFailure> news = new ArrayList<>();
    if (stage == Stage.RUNNING && cause instanceof TerminationCause.Stopped) {
      stage = Stage.STOPPING_GRACEFULLY;
    } else if (stage == Stage.RUNNING) {
      ranks.values().forEach(rank -> news.addAll(rank.worldTerminated(cause.how())));
      failures.addAll(news);
      unreported = Optional.of(cause).filter(any -> news.isEmpty());
    }
    return news;
  }

  /**
   * Applies the failure policy to the failures so far, and returns whether to continue or to stop
   * the remaining members.
   */
  Next afterFailures() {
    boolean continues =
        switch (policy) {
          case FAIL_MESH -> false;
          case FAIL_RANK -> down.size() < ranks.size();
          case REPLACE_RANK -> givenUp.isEmpty();
        };
    if (continues || failures.isEmpty() || stage != Stage.RUNNING) {
      return Next.CONTINUE;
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
    boolean isGraceful = stage == Stage.STOPPING_GRACEFULLY || failures.isEmpty();
    return isGraceful ? Next.STOPPED : Next.FAIL;
  }

  /** Returns whether the members need keepalives. */
  boolean isKeptAlive() {
    return stage == Stage.RUNNING;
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
    return givenUp
        .filter(deaths::containsKey)
        .map(this::limitExceeded)
        .orElseGet(() -> new MeshFailure(mesh, failures));
  }

  private MeshFailure limitExceeded(ProcId proc) {
    List<MemberFailure> all =
        new ArrayList<>(requireNonNull(deaths.get(proc)).stream().map(Death::failure).toList());
    int rank = proc.rank().value();
    String why =
        ": rank %s has failed %s times within %s s; the restart limit is %s"
            .formatted(rank, all.size(), limit.window().toSeconds(), limit.max());
    failures.stream().filter(failure -> failure.rank() != rank).forEach(all::add);
    return new MeshFailure(mesh, why, rank, all);
  }

  private boolean restarts() {
    return policy == FailurePolicy.REPLACE_RANK;
  }

  private void forgetFailures(ProcId proc) {
    failures.removeIf(failure -> failure.actor().owner().equals(proc));
  }

  private Instant lastFailureAt() {
    return failures.isEmpty() ? Instant.EPOCH : failures.getLast().at();
  }
}
