package io.rankmesh.internal.proc.inspection;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.ActorProgress;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.lifecycle.ActorCells;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.ActorThread;
import io.rankmesh.internal.proc.lifecycle.ActorThread.Observation;
import io.rankmesh.internal.proc.lifecycle.BlockingTasks;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.internal.stacks.ThreadStacks;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
  static final long LONG_NANOS = Duration.ofSeconds(1).toNanos();

  /** Main class of the mesh's own programs. */
  private static final String MAIN = "io.rankmesh.cli.Main";

  /**
   * The package prefix of the actors of jobs. Their messages are internal, so only their tasks are
   * shown.
   */
  private static final String COMPUTE = "io.rankmesh.internal.compute.";

  private final WorldId world;
  private final Set<String> computeActors = new HashSet<>();
  private final List<Seen> actors = new ArrayList<>(); // of the requested ranks
  private final Map<ActorId, List<SeenTask>> tasks = new HashMap<>(); // of the requested ranks
  private final RankSet ranks; // the requested ranks that run in this JVM
  private final List<AskProgress> asks;
  private final Map<Long, Observation> actorOn = new HashMap<>(); // by thread, of all worlds
  private final ThreadDump dump;

  /** The sampled stacks of actors with long mailboxes. */
  private final Map<ActorThread, List<String>> sampled;

  private final List<RankActivity> ranksWithoutActors = new ArrayList<>();
  private final ActorClasses classes = new ActorClasses();
  private final ActorClasses classesOfOthers = new ActorClasses(); // of other worlds

  /** Whether actors outside the requested ranks have busy children. */
  private boolean othersHaveBusyChildren;

  private final long now;
  private final boolean allFrames;

  private record Seen(GuardedActor actor, Observation observed, int rank, int messages) {}

  private record SeenTask(Activity.Task task, Observation observed) {}

  private StackReader(ActorSystem<?> system, WorldId world, RankSet requested, boolean allFrames) {
    this.allFrames = allFrames;
    this.world = world;
    List<Integer> here = new ArrayList<>();
    for (LocalProc proc : LocalProcs.get(system).all()) {
      int rank = proc.id().rank().value();
      boolean isRequested = proc.id().world().equals(world) && requested.contains(rank);
      if (isRequested) {
        here.add(rank);
      }
      List<GuardedActor> running = proc.actors().stream().filter(StackReader::isShown).toList();
      if (isRequested && running.isEmpty()) {
        ranksWithoutActors.add(
            new RankActivity(RankSet.range(rank, rank + 1), withoutActors(proc)));
      }
      for (GuardedActor actor : running) {
        if (proc.id().world().equals(world)) {
          classes.add(actor.messages());
          if (actor.messages().getPackageName().startsWith(COMPUTE)) {
            computeActors.add(actor.id().name());
          }
        } else {
          classesOfOthers.add(actor.messages());
        }
        Observation observed = actor.guard().thread().observe();
        observed.thread().ifPresent(thread -> actorOn.put(thread.threadId(), observed));
        int messages = isRequested ? ActorCells.mailboxSize(Adapter.toClassic(actor.ref())) : 0;
        Seen seen = new Seen(actor, observed, rank, messages);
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
        Router.get(system).progress(world).stream()
            .filter(request -> !computeActors.contains(request.actor()))
            .filter(request ->
                request.missing().isEmpty()
                    || request.missing().stream().anyMatch(requested::contains))
            .toList();
    this.dump = new ThreadDump(actorOn, this::ranOn);
    this.sampled =
        HandlerSampler.frames(
            actors.stream()
                .filter(seen -> isBehind(seen.observed(), seen.messages()))
                .map(seen -> seen.observed().source())
                .toList(),
            allFrames);
  }

  /**
   * Returns whether to list an actor. The internal one that holds RankLocal values is listed only
   * while it is busy.
   */
  private static boolean isShown(GuardedActor actor) {
    return !actor.messages().getPackageName().equals(COMPUTE + "closure")
        || actor.guard().thread().observe().isBusy();
  }

  private void observe(BlockingTasks.Task task) {
    Observation observed = task.thread().observe();
    ActorId actor = task.thread().actor();
    observed.thread().ifPresent(thread -> actorOn.put(thread.threadId(), observed));
    if (observed.isBusy() && actor.world().equals(world) && ranks.contains(rank(actor))) {
      Activity.Task described =
          new Activity.Task(
              task.name(), task.result().isCancelled(), task.detail().get().stream().toList());
      tasks
          .computeIfAbsent(actor, none -> new ArrayList<>())
          .add(new SeenTask(described, observed));
    }
  }

  private static int rank(ActorId actor) {
    return actor.owner().rank().value();
  }

  /**
   * Reads what these ranks of a world are doing. Ranks in other JVMs are ignored.
   *
   * @param allFrames whether stacks include the frames of the JDK, Akka and the mesh
   */
  public static WorldStacks read(
      ActorSystem<?> system, WorldId world, RankSet ranks, boolean allFrames) {
    return new StackReader(system, world, ranks, allFrames).read();
  }

  private WorldStacks read() {
    Stream.concat(
            actors.stream().map(Seen::observed),
            tasks.values().stream().flatMap(List::stream).map(SeenTask::observed))
        .filter(this::isStuck)
        .forEach(dump::addWaiter);
    List<RankActivity> all = new ArrayList<>();
    List<ActorProgress> progress = new ArrayList<>();
    for (Seen seen : actors) {
      ActorId id = seen.actor().id();
      List<PeerProgress> reports = seen.actor().runtime().progress();
      reports.forEach(report -> progress.add(new ActorProgress(id, report)));
      List<SeenTask> list = Objects.requireNonNullElse(tasks.remove(id), List.of());
      all.addAll(ActorEntries.of(handlers(seen), list.stream().map(this::task).toList(), reports));
    }
    // The remaining tasks have outlived their actors.
    tasks.values().stream().flatMap(List::stream).map(this::task).forEach(all::add);
    all.addAll(ranksWithoutActors);
    all.addAll(userThreads());
    return StackAnalysis.withLatestAsks(
        StackAnalysis.merge(world, List.of(new WorldStacks(world, all, asks, progress))));
  }

  private boolean isStuck(Observation observed) {
    return observed.isBusy() && now - observed.since() >= LONG_NANOS;
  }

  /** Returns whether an actor makes progress, but has a long mailbox. */
  private boolean isBehind(Observation observed, int messages) {
    return messages >= RankActivity.LONG_QUEUE && !isStuck(observed);
  }

  private RankActivity handlers(Seen seen) {
    return activity(seen.observed(), Optional.empty(), seen.messages());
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
      Optional<ThreadInfo> thread = dump.thread(observed);
      activity =
          new Activity.Actor(
              actor.name(),
              thread.map(ThreadDump::state).orElse(State.BUSY),
              message,
              dump.frames(observed, allFrames),
              thread.flatMap(dump::waitsFor),
              thread.flatMap(dump::lockedBy),
              thread.filter(dump::isHolder).isPresent(),
              request,
              task);
    } else {
      List<String> frames =
          sampled.getOrDefault(
              observed.source(), owed.isPresent() ? dump.frames(observed, allFrames) : List.of());
      State state = observed.isBusy() || !frames.isEmpty() ? State.WORKING : State.IDLE;
      activity =
          new Activity.Actor(
              actor.name(),
              state,
              computeActors.contains(actor.name()) ? "" : message,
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

  /**
   * Returns the newest ask to which the actor on this rank has not replied, preferring asks that
   * are still open. An ask that has timed out is considered only until all members on this node
   * have replied to a later one.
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
    for (ThreadInfo thread : dump.threads()) {
      List<String> frames = ThreadStacks.frames(thread.getStackTrace(), allFrames);
      boolean isHolder = dump.isHolder(thread);
      boolean isActor = ThreadDump.hasFrame(thread, "akka.dispatch.Mailbox");
      boolean isOthers =
          ThreadDump.hasFrame(thread, ActorGuard.class.getName())
              || ThreadDump.hasFrame(thread, BlockingTasks.class.getName())
              || ThreadDump.hasFrame(thread, MAIN)
              || (isActor && children.isEmpty() && othersHaveBusyChildren)
              || (!isHolder && isOfOtherWorld(thread.getStackTrace()));
      if (!ranks.isEmpty() && !isOthers && (isHolder || !frames.isEmpty())) {
        boolean isChild = isActor && !children.isEmpty();
        String name = isChild ? String.join(" or ", children.keySet()) : thread.getThreadName();
        RankSet owners =
            isChild ? RankSet.of(children.values().stream().flatMapToInt(RankSet::stream)) : ranks;
        State state = frames.isEmpty() ? State.IDLE : ThreadDump.state(thread);
        all.add(
            new RankActivity(
                owners,
                new Activity.UserThread(name, state, frames, dump.waitsFor(thread), isHolder)));
      }
    }
    return all;
  }

  private boolean isOfOtherWorld(StackTraceElement[] stack) {
    return classesOfOthers.closeness(stack) > classes.closeness(stack);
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
