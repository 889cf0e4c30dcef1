package io.rankmesh.compute;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Flow;
import io.rankmesh.WorldSlice;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.compute.checkpoint.CheckpointLocation;
import io.rankmesh.internal.compute.checkpoint.Claim;
import io.rankmesh.internal.compute.closure.Closure;
import io.rankmesh.internal.compute.closure.CodeServer;
import io.rankmesh.internal.compute.closure.CodeServer.Prepared;
import io.rankmesh.internal.compute.closure.ShellClasses;
import io.rankmesh.internal.compute.closure.Variable;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.compute.job.Job;
import io.rankmesh.internal.compute.job.JobMember;
import io.rankmesh.internal.compute.job.RankVariables;
import io.rankmesh.internal.compute.task.ProgressBar;
import io.rankmesh.internal.compute.task.TaskMap;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.topology.ValueMesh;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs functions on the ranks of a world or slice. Immutable. No method waits for the ranks.
 * Several jobs can run on the same ranks at a time.
 *
 * <pre>{@code
 * ValueMesh<Integer> sums =
 *     Compute.on(world).run(rank -> rank.allReduce(rank.index(), Op.SUM)).join();
 * }</pre>
 */
public final class Compute {
  private final WorldSlice ranks;
  private final Optional<CheckpointLocation> checkpoints;
  private final Optional<Duration> checkpointTimeout;
  private final boolean isOrdered;
  private final Consumer<TaskProgress> listener;

  private Compute(
      WorldSlice ranks,
      Optional<CheckpointLocation> checkpoints,
      Optional<Duration> checkpointTimeout,
      boolean isOrdered,
      Consumer<TaskProgress> listener) {
    this.ranks = ranks;
    this.checkpoints = checkpoints;
    this.checkpointTimeout = checkpointTimeout;
    this.isOrdered = isOrdered;
    this.listener = listener;
  }

  /** Returns a runner for these ranks. Within a job, they are numbered from 0. */
  public static Compute on(WorldSlice ranks) {
    return new Compute(
        requireNonNull(ranks, "ranks"), Optional.empty(), Optional.empty(), true, progress -> {});
  }

  /**
   * Returns a {@code Compute} that saves its work in a directory, and can resume from it. The
   * directory is created if necessary. It is refused if other users can write to it, or if its
   * parent does not exist, as when a volume is not mounted.
   *
   * <p>A job or map takes the directory over when it starts. An earlier one that is still running
   * fails when it next stores work or resumes, and its error names the successor.
   *
   * <p>A job keeps its last two {@linkplain RankContext#checkpoint checkpoints} there. It fails if
   * the last checkpoint has another shape. All ranks must see the directory under the same absolute
   * path. If the job loses a rank and the world {@linkplain io.rankmesh.WorldSpec#withRespawn()
   * restarts it}, or a rank is restarted or moved on request, the function is called again on all
   * ranks.
   *
   * <p>A call of {@link #map} stores its results there, on this node. A later run yields them
   * without computing them. Its stream throws {@link CheckpointException} at the first item that
   * has changed. If only a file that an item names has changed, the item is computed again.
   *
   * <p>The directory records what has produced it: the function and its captured values, the static
   * fields and variables that it reads, the class path, and the files, variables and system
   * properties of the world. If any of these has changed, the job or map fails. Rankmesh and its
   * libraries do not count. The error says what has changed, and how to keep the work anyway. Give
   * each job or map its own directory.
   */
  public Compute withCheckpoints(Path directory, CheckpointOption... options) {
    List<String> accepted = ranks.unwrap(WorldClient.class).settings().acceptedChanges();
    var location = CheckpointLocation.of(directory, List.of(options), accepted);
    return new Compute(ranks, Optional.of(location), checkpointTimeout, isOrdered, listener);
  }

  /**
   * Returns a {@code Compute} whose jobs count as hanging when they commit no checkpoint for this
   * long. The job then logs the stacks of its ranks, and kills the process of each rank that holds
   * up the others or does not answer. It resumes as after a crash, and within the same limits. If
   * the world does not restart lost ranks, the job fails instead. Has no effect on {@link #map}.
   *
   * @param timeout must also cover the start of the function, the writing of a checkpoint, and the
   *     work after the last one. Time in which a host of the job or this JVM is known to be silent
   *     does not count. The timeout is off while {@code mesh.debug.enabled} is on.
   * @throws IllegalArgumentException if it is not positive
   */
  public Compute withCheckpointTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the checkpoint timeout must be positive, was " + timeout);
    }
    return new Compute(ranks, checkpoints, Optional.of(timeout), isOrdered, listener);
  }

  /**
   * Returns a {@code Compute} whose {@link #map} may yield results in any order, so that a slow
   * item holds back no others. Has no effect together with {@link #withCheckpoints}.
   */
  public Compute withUnorderedResults() {
    return new Compute(ranks, checkpoints, checkpointTimeout, false, listener);
  }

  /**
   * Returns a {@code Compute} whose {@link #map} reports its progress to a listener.
   *
   * @param progress called at most ten times per second, and before the results end; must not block
   */
  public Compute withProgressListener(Consumer<TaskProgress> progress) {
    return new Compute(
        ranks, checkpoints, checkpointTimeout, isOrdered, requireNonNull(progress, "progress"));
  }

  /**
   * Returns a {@code Compute} whose {@link #map} draws a progress bar on stderr, if this JVM runs
   * in a terminal.
   */
  public Compute withProgressBar() {
    return ProgressBar.isOnTerminal()
        ? withProgressListener(listener.andThen(new ProgressBar(System.err)))
        : this;
  }

  /**
   * Calls a function on every rank, each on a thread of its own, and with its own copy of the
   * captured values. The static fields that it only reads have the driver's values. Waits for ranks
   * that are being restarted.
   *
   * <p>If a rank fails, the communication of the others throws, and a second later their threads
   * are interrupted. Cancelling the future interrupts them immediately. A function that neither
   * communicates nor reacts to the interrupt runs until it returns or its rank is restarted.
   *
   * @return the result of each rank. Fails with {@link RankException} if a rank throws or is lost,
   *     or if the calls of the ranks do not match, and with {@link io.rankmesh.MeshException} if
   *     the job can't be started or the world is stopped.
   * @throws IllegalArgumentException if the function or a captured value can't be serialized; names
   *     its type
   * @throws IllegalStateException if {@code mesh.host.accept-code} does not allow code on this
   *     node, or there is a checkpoint timeout but no directory
   */
  @SuppressWarnings("unchecked") // the function has returned an R
  public <R> CompletableFuture<ValueMesh<R>> run(RankFunction<R> function) {
    return start(
        function,
        true,
        (codec, results) ->
            ValueMesh.of(
                results.size(), index -> (R) codec.deserialize(results.get(index), Object.class)));
  }

  /** Calls a function without a result on every rank, as {@link #run} does. */
  public CompletableFuture<Done> execute(RankProcedure procedure) {
    return start(procedure, false, (codec, results) -> Done.getInstance());
  }

  /**
   * Starts a job that runs a function on every rank, and returns its result. The job is stopped if
   * the caller completes the future first.
   */
  private <T> CompletableFuture<T> start(
      Object function, boolean hasResult, BiFunction<GraphCodec, List<byte[]>, T> read) {
    if (checkpointTimeout.isPresent() && checkpoints.isEmpty()) {
      throw new IllegalStateException(
          ranks
              + ": the job has a checkpoint timeout, but no directory; add withCheckpoints(directory)");
    }
    ClassLoader loader = requireNonNull(function, "function").getClass().getClassLoader();
    CompletableFuture<T> result =
        Lifetime.get(ranks.system()).run(() -> launch(prepare(function), hasResult, read));
    return ShellClasses.isLoaderOfShell(loader)
        ? Callbacks.forCaller(result, new ShellFuture<>())
        : Callbacks.forCaller(result);
  }

  private <T> CompletableFuture<T> launch(
      Prepared prepared, boolean hasResult, BiFunction<GraphCodec, List<byte[]>, T> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Closure closure = prepared.closure().offer(ranks.system());
    Optional<CheckpointLocation> location = location(prepared);
    CodeServer.get(ranks.system()).begin(prepared, result);
    CompletableFuture<List<byte[]>> job = startJob(prepared, closure, hasResult, location);
    UnfinishedWork.get(ranks.system())
        .add(
            job,
            ranks
                + ": the mesh is closing before a job has finished; wait for its future, such as with join()");
    job.thenApplyAsync(results -> read.apply(prepared.codec(), results), Callbacks.threads())
        .whenComplete((value, failure) -> complete(result, value, failure));
    Futures.always(result, () -> job.cancel(false));
    return result;
  }

  /** Starts the job, after asking a rank for the variables that its checkpoints record. */
  private CompletableFuture<List<byte[]>> startJob(
      Prepared function,
      Closure closure,
      boolean hasResult,
      Optional<CheckpointLocation> location) {
    Function<Optional<CheckpointLocation>, CompletableFuture<List<byte[]>>> start =
        where ->
            Job.start(
                ranks,
                new JobMember.Spec(Claim.newRun(), closure, hasResult, where),
                checkpointTimeout);
    List<Variable> variables = function.inputs().variables();
    if (location.isEmpty() || variables.isEmpty()) {
      return start.apply(location);
    }
    CompletableFuture<List<byte[]>> result = new CompletableFuture<>();
    RankVariables.addTo(location.get(), variables, ranks)
        .thenCompose(where -> {
          var job = result.isDone() ? result : start.apply(Optional.of(where));
          Futures.always(result, () -> job.cancel(false));
          return job;
        })
        .whenComplete((values, failure) -> complete(result, values, failure));
    return result;
  }

  private static <T> void complete(
      CompletableFuture<T> result, T value, @Nullable Throwable failure) {
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(Throwables.unwrap(failure));
    }
  }

  /**
   * Calls a function for each item, on whichever rank is free. A rank runs one task at a time, with
   * its own copy of the captured values.
   *
   * <p>The map starts when the first result is requested. It reads ahead, on another thread, by at
   * most 4,000 items for each rank or about 16 MiB. Close the returned stream if you do not consume
   * all of it; that interrupts the tasks.
   *
   * <p>The tasks of a lost rank are retried on the others. An item fails if the rank that runs it
   * is lost three times, not counting restarts, moves and drains. A task that throws is not
   * retried.
   *
   * @param items not closed by the map
   * @return the results, in the order of the items. At the first item that has failed, the stream
   *     throws its {@linkplain TaskResult.Failure#error error}.
   * @throws IllegalArgumentException as {@link #run}
   * @throws IllegalStateException as {@link #run}
   */
  public <T, R> Stream<R> map(Stream<T> items, TaskFunction<? super T, R> function) {
    return this.<T, R>taskMap(function).stream(items, TaskResult::orThrow);
  }

  /**
   * Maps items as {@link #map} does, but goes on after those that fail. The stream throws only if
   * the whole map can't continue, such as when a {@link RankLocal} can't be created.
   */
  public <T, R> Stream<TaskResult<R>> tryMap(Stream<T> items, TaskFunction<? super T, R> function) {
    return this.<T, R>taskMap(function).stream(items, result -> result);
  }

  /** Returns {@link #tryMap} as a flow of Akka Streams. */
  public <T, R> Flow<T, TaskResult<R>, NotUsed> flow(TaskFunction<T, R> function) {
    return this.<T, R>taskMap(function).flow();
  }

  private <T, R> TaskMap<T, R> taskMap(TaskFunction<? super T, R> function) {
    Prepared prepared = prepare(function);
    return new TaskMap<>(
        ranks, prepared, location(prepared), isOrdered || checkpoints.isPresent(), listener);
  }

  private Optional<CheckpointLocation> location(Prepared function) {
    return checkpoints.map(where ->
        where.withProvenance(CodeServer.get(ranks.system()).provenance(function, inputsOfWorld())));
  }

  private Map<String, String> inputsOfWorld() {
    return ranks.unwrap(WorldClient.class).watch().state().summary().inputs();
  }

  private Prepared prepare(Object function) {
    try {
      return CodeServer.get(ranks.system())
          .prepare(
              requireNonNull(function, "function"),
              ranks,
              inputsOfWorld(),
              checkpoints.isPresent());
    } catch (IllegalStateException e) { // a terminated ActorSystem can't start the CodeServer
      Lifetime lifetime = Lifetime.get(ranks.system());
      throw lifetime.isEnding() ? lifetime.failure() : e;
    }
  }

  /**
   * A future that cancels its job when the wait for it is interrupted. After Ctrl-C in JShell, the
   * user usually has no reference with which to cancel the job.
   */
  private static final class ShellFuture<T> extends Callbacks.CallerFuture<T> {
    @Override
    public T get() throws InterruptedException, ExecutionException {
      try {
        return super.get();
      } finally { // JShell's default engine throws an error into the thread, instead of
        // interrupting it
        cancel(true);
      }
    }

    @Override
    public T join() {
      try {
        return get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return super.join();
      } catch (ExecutionException e) {
        return super.join();
      }
    }
  }
}
