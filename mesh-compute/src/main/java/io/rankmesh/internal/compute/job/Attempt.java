package io.rankmesh.internal.compute.job;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankFunction;
import io.rankmesh.compute.RankProcedure;
import io.rankmesh.internal.compute.checkpoint.Checkpointer;
import io.rankmesh.internal.compute.closure.RankScope;
import io.rankmesh.internal.compute.collective.Call;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.Group;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import io.rankmesh.internal.compute.collective.Packet;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.job.JobMember.Params;
import io.rankmesh.internal.stacks.ThreadStacks;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call of a job's function on one rank. Thread-safe. */
final class Attempt {
  /**
   * The attempts that are running in this JVM, so that a retry can interrupt its predecessor.
   * Static, because a job's function may outlive its actor, and even its proc.
   */
  private static final Map<Key, Attempt> RUNNING = new ConcurrentHashMap<>();

  private static final int MAX_FRAMES = 40;

  private final SpawnContext spawn;
  private final Params params;
  private final Key key;
  private final Group group;
  private final RankScope.Site site;
  private final Endpoint endpoint;
  private final AtomicBoolean hasBegun = new AtomicBoolean();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private volatile @Nullable Future<?> task;
  private volatile @Nullable Thread thread;
  private volatile boolean isInterrupted;
  private volatile Optional<Fault> ownException = Optional.empty();

  private record Key(String job, int rank) {}

  /**
   * Prepares the attempt and opens its {@link Endpoint}, so that faster peers can send before the
   * function starts here.
   */
  Attempt(ActorSystem<?> system, SpawnContext spawn, Params params) {
    this.spawn = spawn;
    this.params = params;
    this.key = new Key(params.job().id(), spawn.rank());
    this.group = Group.of(spawn.members(), spawn.rank());
    this.site =
        new RankScope.Site(system, spawn, params.job().function(), group.index(), group.size());
    this.endpoint = Endpoint.open(system, spawn, site.codec(), "attempt-" + params.attempt(), true);
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Interrupts the function of an earlier attempt on this rank. Completes when it has ended. */
  CompletableFuture<Done> endPredecessor() {
    Attempt earlier = RUNNING.get(key);
    if (earlier == null) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    earlier.endpoint.fail(Fault.of(spawn.proc(), "is resuming from the last checkpoint"));
    earlier.interrupt();
    return earlier.ended.copy();
  }

  /**
   * Calls the job's function on a new thread, and passes its outcome to {@code onEnd} on that
   * thread.
   */
  void start(Checkpointer.Driver driver, Consumer<Outcome> onEnd) {
    RUNNING.put(key, this);
    ended.thenRun(() -> RUNNING.remove(key, this));
    Runnable call =
        () -> {
          if (hasBegun.compareAndSet(false, true)) {
            thread = Thread.currentThread();
            try {
              onEnd.accept(run(driver));
            } finally {
              ended.complete(Done.getInstance());
            }
          }
        };
    task = spawn.runtime().runBlocking("its function", call);
  }

  /** Interrupts the function, or keeps it from beginning. */
  void interrupt() {
    isInterrupted = true;
    if (hasBegun.compareAndSet(false, true)) {
      ended.complete(Done.getInstance());
    }
    Optional.ofNullable(task).ifPresent(running -> running.cancel(true));
  }

  /**
   * Returns what the running function is doing. The stack of one that waits for other ranks starts
   * at its call of the mesh, so that ranks at the same place have equal stacks.
   */
  JobMember.Status status() {
    RankSet awaited = endpoint.awaitedRanks();
    Thread running = thread;
    StackTraceElement[] stack =
        running == null ? new StackTraceElement[0] : running.getStackTrace();
    List<String> frames = ThreadStacks.visible(stack).stream().map(frame -> "at " + frame).toList();
    List<String> shown =
        frames.subList(0, Math.max(0, outermost(frames, Attempt.class.getName() + ".call(")));
    int call = awaited.isEmpty() ? 0 : outermost(shown, GroupCommunicator.class.getName());
    return new JobMember.Status(
        true, awaited, shown.stream().skip(Math.max(0, call)).limit(MAX_FRAMES).toList());
  }

  private static int outermost(List<String> frames, String text) {
    return IntStream.range(0, frames.size())
        .filter(i -> frames.get(i).contains(text))
        .max()
        .orElse(-1);
  }

  /**
   * Returns the first fault that this rank knows of, plus the exception that the job's function has
   * thrown, unless that merely follows from a fault or an interrupt.
   */
  List<Fault> faults() {
    return Stream.concat(endpoint.fault().stream(), ownException.stream()).toList();
  }

  /**
   * Calls the job's function. If the endpoint has failed, so does the attempt, even if the function
   * has caught the exception.
   */
  private Outcome run(Checkpointer.Driver driver) {
    try {
      byte[] result = call(driver);
      endpoint.flush(new Call(group, "the end of the function", Packet.COLLECTIVE));
      endpoint.leave();
      return new JobMember.Returned(result);
    } catch (Throwable e) {
      Fault thrown = Fault.threw(endpoint.proc(), e);
      ownException = Optional.of(thrown).filter(own -> !isInterrupted && !own.isEcho());
      endpoint.fail(thrown);
      return new JobMember.Failed(endpoint.fault().orElseThrow());
    }
  }

  private byte[] call(Checkpointer.Driver driver) throws Exception {
    RankScope.Received function = site.function();
    String run = params.job().id();
    Optional<Checkpointer> checkpoints =
        params
            .job()
            .checkpoints()
            .map(where -> new Checkpointer(endpoint, group, where, run, params.attempt(), driver));
    try (RankScope scope = new RankScope(site, function)) {
      checkpoints.ifPresent(Checkpointer::open);
      JobContext rank = new JobContext(endpoint, group, scope, params.attempt(), checkpoints);
      byte[] result = apply(function.code(), rank);
      scope.requireUnchangedInputs();
      checkpoints.ifPresent(Checkpointer::onReturned);
      return result;
    } catch (Exception e) {
      checkpoints.ifPresent(Checkpointer::requireClaim);
      throw e;
    } finally {
      checkpoints.ifPresent(Checkpointer::deleteCopies);
    }
  }

  private byte[] apply(Object function, RankContext rank) throws Exception {
    if (!params.job().hasResult()) {
      ((RankProcedure) function).run(rank);
      return new byte[0];
    }
    Object result = ((RankFunction<?>) function).apply(rank);
    if (result == null) {
      throw new NullPointerException(
          "the function has returned null; return an Optional, or use Compute.execute");
    }
    try {
      return endpoint.codec().serialize(result);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the result can't be sent: " + e.getMessage(), e);
    }
  }
}
