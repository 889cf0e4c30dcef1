package io.rankmesh.internal.proc.inspection;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.actor.PeerProgress;
import io.rankmesh.admin.Activity;
import io.rankmesh.admin.Activity.State;
import io.rankmesh.admin.ActorProgress;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.lifecycle.ActorCells;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.ActorThread.Observation;
import io.rankmesh.internal.proc.lifecycle.BlockingTasks;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.proc.lifecycle.UserCode;
import io.rankmesh.stacks.StackAnalysis;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads what the procs in this JVM are doing: the stacks of busy actors, the last messages of idle
 * ones, and which actors owe a reply. Needs no cooperation from the actors, so it works while they
 * are blocked. Takes a few milliseconds.
 */
public final class StackReader {
  /** Actors that have been handling a message for less than this count as working normally. */
  private static final long LONG_NANOS = Duration.ofSeconds(1).toNanos();

  /** Main class of the mesh's own programs. */
  private static final String MAIN = "io.rankmesh.cli.Main";

  private final WorldId world;
  private final List<Seen> actors = new ArrayList<>(); // of the requested ranks
  private final Map<ActorId, List<SeenTask>> tasks = new HashMap<>(); // of the requested ranks
  private final RankSet ranks; // those in this JVM
  private final List<AskProgress> asks;
  private final Map<Long, ThreadInfo> threads = new HashMap<>();
  private final Map<Long, Observation> actorOn = new HashMap<>(); // by thread, of all worlds

  /** Threads with a lock that actors wait for, and when the first of these became busy. */
  private final Map<Long, Long> holders = new HashMap<>();

  private final List<RankActivity> ranksWithoutActors = new ArrayList<>();
  private final ActorClasses classes = new ActorClasses();
  private final ActorClasses classesOfOthers = new ActorClasses(); // of other worlds
  private boolean othersHaveBusyChildren; // actors outside the requested ranks

  private final long now;

  private record Seen(GuardedActor actor, Observation observed, int rank) {}

  private record SeenTask(Activity.Task task, Observation observed) {}

  private StackReader(ActorSystem<?> system, WorldId world, RankSet requested) {
    this.world = world;
    List<Integer> here = new ArrayList<>();
    for (LocalProc proc : LocalProcs.get(system).all()) {
      int rank = proc.id().rank().value();
      boolean isRequested = proc.id().world().equals(world) && requested.contains(rank);
      if (isRequested) {
        here.add(rank);
      }
      List<GuardedActor> running = proc.actors();
      if (isRequested && running.isEmpty()) {
        ranksWithoutActors.add(
            new RankActivity(RankSet.range(rank, rank + 1), withoutActors(proc)));
      }
      for (GuardedActor actor : running) {
        if (proc.id().world().equals(world)) {
          classes.add(actor.messages());
        } else {
          classesOfOthers.add(actor.messages());
        }
        Observation observed = actor.guard().thread().observe();
        observed.thread().ifPresent(thread -> actorOn.put(thread.getId(), observed));
        Seen seen = new Seen(actor, observed, rank);
        if (isRequested) {
          actors.add(seen);
        } else if (!othersHaveBusyChildren) {
          othersHaveBusyChildren = !busyChildren(List.of(seen)).isEmpty();
        }
      }
    }
    this.ranks = RankSet.of(here);
    LocalProcs.get(system).blockingTasks().running().forEach(this::observe);
    this.now = System.nanoTime();
    this.asks =
        Casts.get(system).asks(world).stream()
            .filter(request -> !request.actor().equals(ActorLedger.AGENT))
            .filter(
                request ->
                    request.missing().isEmpty()
                        || request.missing().stream().anyMatch(requested::contains))
            .toList();
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      threads.put(thread.getThreadId(), thread);
    }
  }

  private void observe(BlockingTasks.Task task) {
    Observation observed = task.thread().observe();
    ActorId actor = task.thread().actor();
    observed.thread().ifPresent(thread -> actorOn.put(thread.getId(), observed));
    if (observed.isBusy() && actor.world().equals(world) && ranks.contains(rank(actor))) {
      Activity.Task described = new Activity.Task(task.name(), task.result().isCancelled());
      tasks
          .computeIfAbsent(actor, none -> new ArrayList<>())
          .add(new SeenTask(described, observed));
    }
  }

  private static int rank(ActorId actor) {
    return actor.owner().rank().value();
  }

  /** Reads what these ranks of a world are doing. Ranks in other JVMs are ignored. */
  public static WorldStacks read(ActorSystem<?> system, WorldId world, RankSet ranks) {
    return new StackReader(system, world, ranks).read();
  }

  private WorldStacks read() {
    Stream.concat(
            actors.stream().map(Seen::observed),
            tasks.values().stream().flatMap(List::stream).map(SeenTask::observed))
        .filter(this::isStuck)
        .forEach(this::noteHolder);
    List<RankActivity> all = new ArrayList<>();
    List<ActorProgress> progress = new ArrayList<>();
    for (Seen seen : actors) {
      ActorId id = seen.actor().id();
      List<PeerProgress> reports = seen.actor().runtime().progress();
      reports.forEach(report -> progress.add(new ActorProgress(id, report)));
      List<SeenTask> its = Objects.requireNonNullElse(tasks.remove(id), List.of());
      all.addAll(ActorEntries.of(handlers(seen), its.stream().map(this::task).toList(), reports));
    }
    tasks.values().stream().flatMap(List::stream).map(this::task).forEach(all::add); // no actor
    all.addAll(ranksWithoutActors);
    all.addAll(userThreads());
    return StackAnalysis.withLatestAsks(
        StackAnalysis.merge(world, List.of(new WorldStacks(world, all, asks, progress))));
  }

  private void noteHolder(Observation waiting) {
    thread(waiting)
        .ifPresent(info -> holders.merge(info.getLockOwnerId(), waiting.since(), Math::min));
  }

  private boolean isStuck(Observation observed) {
    return observed.isBusy() && now - observed.since() >= LONG_NANOS;
  }

  /** Returns the thread of an actor that is still doing the same as before the dump. */
  private Optional<ThreadInfo> thread(Observation observed) {
    return observed
        .thread()
        .filter(its -> observed.isCurrent())
        .map(its -> threads.get(its.getId()));
  }

  private RankActivity handlers(Seen seen) {
    int messages = ActorCells.mailboxSize(Adapter.toClassic(seen.actor().ref()));
    return activity(seen.observed(), Optional.empty(), messages);
  }

  private RankActivity task(SeenTask seen) {
    return activity(seen.observed(), Optional.of(seen.task()), 0);
  }

  private RankActivity activity(Observation observed, Optional<Activity.Task> task, int messages) {
    ActorId actor = observed.source().actor();
    int rank = rank(actor);
    Duration time = Duration.ofNanos(Math.max(0, now - observed.since()));
    String message = observed.message().map(Class::getSimpleName).orElse("");
    Optional<AskProgress> owed = owed(actor.name(), rank);
    Optional<String> request = owed.map(AskProgress::message);
    Activity activity;
    if (isStuck(observed)) {
      Optional<ThreadInfo> thread = thread(observed);
      activity =
          new Activity.Actor(
              actor.name(),
              thread.map(StackReader::state).orElse(State.BUSY),
              message,
              frames(observed),
              thread.flatMap(this::waitsFor),
              thread.flatMap(this::lockedBy),
              thread.filter(info -> holders.containsKey(info.getThreadId())).isPresent(),
              request,
              task);
    } else {
      List<String> frames =
          messages >= RankActivity.LONG_QUEUE || owed.isPresent() ? frames(observed) : List.of();
      State state = observed.isBusy() ? State.WORKING : State.IDLE;
      activity =
          new Activity.Actor(
              actor.name(),
              state,
              message,
              frames,
              Optional.empty(),
              Optional.empty(),
              false,
              request,
              task);
      time = owed.map(AskProgress::age).orElse(time);
    }
    return new RankActivity(
        RankSet.range(rank, rank + 1), activity, time, time, messages, messages);
  }

  /** Returns the stack of an actor; empty if it is idle. */
  private List<String> frames(Observation observed) {
    return thread(observed)
        .map(thread -> UserCode.frames(thread.getStackTrace()))
        .orElse(List.of());
  }

  /**
   * Returns the newest ask to which the actor has not replied. One that has timed out counts until
   * all actors here have replied to a later one.
   */
  private Optional<AskProgress> owed(String actor, int rank) {
    List<AskProgress> newestFirst =
        asks.stream()
            .filter(request -> request.actor().equals(actor))
            .sorted(Comparator.comparing(AskProgress::age))
            .toList();
    return Stream.concat(
            newestFirst.stream().filter(AskProgress::isOpen),
            newestFirst.stream().takeWhile(request -> !request.missing().isEmpty()))
        .filter(request -> request.missing().contains(rank))
        .findFirst();
  }

  private static State state(ThreadInfo thread) {
    boolean isSleeping =
        thread.getThreadState() == Thread.State.TIMED_WAITING && thread.getLockInfo() == null;
    if (thread.getThreadState() == Thread.State.RUNNABLE || isSleeping) {
      return State.BUSY;
    }
    return thread.getLockOwnerId() == -1 ? State.WAITING : State.BLOCKED;
  }

  /** Describes the lock that a thread waits for, and what its holder is doing. */
  private Optional<String> waitsFor(ThreadInfo thread) {
    LockInfo lock = thread.getLockInfo();
    ThreadInfo holder = threads.get(thread.getLockOwnerId());
    if (lock == null || holder == null) {
      return Optional.empty();
    }
    Observation actor = actorOn.get(holder.getThreadId());
    String name =
        actor == null ? "thread " + holder.getThreadName() : actor.source().actor().toString();
    Optional<String> place = UserCode.firstOf(holder.getStackTrace());
    boolean isMonitor = thread.getThreadState() == Thread.State.BLOCKED; // released on return
    boolean mayBeOlder = place.isEmpty() || actor != null && isYoungerThanWaiters(holder, actor);
    String earlier = isMonitor || !mayBeOlder ? "" : ranOn(holder);
    String why;
    if (place.isPresent()) {
      String before = ", or not released by " + earlier + ", which was on this thread before";
      why = " at " + place.get() + (earlier.isEmpty() ? "" : before);
    } else {
      why =
          earlier.isEmpty()
              ? ", which has not released it and is not running application code"
              : ", not released by " + earlier;
    }
    String type = lock.getClassName().replaceFirst("^(java\\.util\\.concurrent\\..*)\\$.*", "$1");
    return Optional.of(type + " held by " + name + why);
  }

  /** Returns the actor that holds the lock for which a thread waits, if this is certain. */
  private Optional<ActorId> lockedBy(ThreadInfo thread) {
    return Optional.ofNullable(threads.get(thread.getLockOwnerId()))
        .flatMap(
            holder ->
                Optional.ofNullable(actorOn.get(holder.getThreadId()))
                    .filter(
                        actor ->
                            thread.getThreadState() == Thread.State.BLOCKED
                                || !isYoungerThanWaiters(holder, actor)))
        .map(actor -> actor.source().actor());
  }

  /**
   * If so, a lock may be left over from an earlier message on the thread, perhaps of another actor.
   */
  private boolean isYoungerThanWaiters(ThreadInfo holder, Observation actor) {
    long waiting = holders.getOrDefault(holder.getThreadId(), now);
    return actor.source().observe().since() - waiting >= LONG_NANOS;
  }

  /** Returns the idle actors whose last message was handled on this thread. */
  private String ranOn(ThreadInfo thread) {
    return actors.stream()
        .filter(seen -> !seen.observed().isBusy())
        .filter(seen -> seen.observed().threadId() == thread.getThreadId())
        .collect(
            Collectors.groupingBy(
                seen -> seen.actor().id().name(),
                TreeMap::new,
                Collectors.mapping(Seen::rank, Collectors.toList())))
        .entrySet()
        .stream()
        .map(entry -> "%s[%s].%s".formatted(world, RankSet.of(entry.getValue()), entry.getKey()))
        .collect(Collectors.joining(" or "));
  }

  /**
   * Describes a proc without actors. The termination of its last actor may be the reason for a
   * hang.
   */
  private static Activity withoutActors(LocalProc proc) {
    return proc.lastTerminated()
        .map(last -> new Activity.Other("has no actors; " + last.text(), !last.isExpected()))
        .orElseGet(() -> new Activity.Other("has no actors", false));
  }

  /**
   * Returns the threads that run the user's code outside the actors of the mesh, such as threads of
   * a pool or the children of actors.
   */
  private List<RankActivity> userThreads() {
    Map<String, RankSet> children = busyChildren(actors);
    List<RankActivity> all = new ArrayList<>();
    for (ThreadInfo thread : threads.values()) {
      List<String> frames = UserCode.frames(thread.getStackTrace());
      boolean isHolder = holders.containsKey(thread.getThreadId());
      boolean isActor = hasFrame(thread, "akka.dispatch.Mailbox");
      boolean isOthers =
          hasFrame(thread, ActorGuard.class.getName())
              || hasFrame(thread, BlockingTasks.class.getName())
              || hasFrame(thread, MAIN)
              || isActor && children.isEmpty() && othersHaveBusyChildren
              || !isHolder && isOfOtherWorld(thread.getStackTrace());
      if (!ranks.isEmpty() && !isOthers && (isHolder || !frames.isEmpty())) {
        boolean isChild = isActor && !children.isEmpty();
        String name = isChild ? String.join(" or ", children.keySet()) : thread.getThreadName();
        RankSet owners =
            isChild ? RankSet.of(children.values().stream().flatMapToInt(RankSet::stream)) : ranks;
        State state = frames.isEmpty() ? State.IDLE : state(thread);
        all.add(
            new RankActivity(
                owners, new Activity.UserThread(name, state, frames, waitsFor(thread), isHolder)));
      }
    }
    return all;
  }

  private boolean isOfOtherWorld(StackTraceElement[] stack) {
    return classesOfOthers.closeness(stack) > classes.closeness(stack);
  }

  private static boolean hasFrame(ThreadInfo thread, String className) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(className));
  }

  /** Returns the children of actors that are handling a message, by name, and their ranks. */
  private static Map<String, RankSet> busyChildren(List<Seen> parents) {
    Map<String, RankSet> busy = new TreeMap<>();
    for (Seen seen : parents) {
      addChildren(
          Adapter.toClassic(seen.actor().ref()), seen.actor().id().name(), seen.rank(), busy);
    }
    return busy;
  }

  private static void addChildren(
      ActorRef parent, String name, int rank, Map<String, RankSet> busy) {
    for (ActorRef child : ActorCells.children(parent)) {
      String path = name + "/" + child.path().name();
      if (ActorCells.isBusy(child)) {
        busy.merge(
            path,
            RankSet.range(rank, rank + 1),
            (some, one) -> RankSet.of(IntStream.concat(some.stream(), one.stream())));
      }
      addChildren(child, path, rank, busy);
    }
  }
}
