package io.rankmesh.compute;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.DispatcherSelector;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSlice;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ValueCodec;
import io.rankmesh.topology.ValueMesh;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs functions on the ranks of a world or slice. Immutable; no method blocks. Several jobs can
 * run on the same ranks at a time.
 *
 * <pre>{@code
 * ValueMesh<Integer> sums =
 *     Compute.on(world).run(rank -> rank.allReduce(rank.index(), Op.SUM)).join();
 * }</pre>
 */
public final class Compute {
  private final WorldSlice ranks;
  private final Optional<Path> checkpoints;
  private final ValueCodec codec;

  private Compute(WorldSlice ranks, Optional<Path> checkpoints) {
    this.ranks = ranks;
    this.checkpoints = checkpoints;
    this.codec = ValueCodec.of(ranks.system());
  }

  /** Returns a runner for these ranks. Within a job, they are numbered from 0. */
  public static Compute on(WorldSlice ranks) {
    return new Compute(ranks, Optional.empty());
  }

  /**
   * Returns a copy whose jobs keep {@linkplain RankContext#checkpoint checkpoints} in a directory.
   * If such a job loses a rank and the world {@linkplain WorldSpec#respawn() restarts it}, or a
   * rank is restarted or moved on request, the function is called again on all ranks.
   *
   * @param directory is created if necessary. All ranks must see it under the same absolute path. A
   *     job takes it over from any earlier one, and leaves its last two checkpoints in it.
   */
  public Compute checkpoints(Path directory) {
    return new Compute(ranks, Optional.of(directory.toAbsolutePath()));
  }

  /**
   * Calls a function on every rank, each on a thread of its own, and with its own copy of the
   * captured values.
   *
   * <p>If a rank fails, the communication of the others throws, and a second later their threads
   * are interrupted. Cancelling the future interrupts them immediately. A function that neither
   * communicates nor reacts to the interrupt runs until it returns or its rank is restarted.
   *
   * @return the result of each rank. Fails with {@link RankException} if a rank throws or is lost,
   *     or if the calls of the ranks do not match, and with {@link MeshException} if the job can't
   *     be started or the world is stopped.
   * @throws IllegalArgumentException if the function or a captured value can't be serialized; names
   *     its type
   */
  @SuppressWarnings("unchecked") // the function has returned an R
  public <R> CompletableFuture<ValueMesh<R>> run(RankFunction<R> function) {
    return start(
        Closure.of(function, codec),
        true,
        results ->
            ValueMesh.of(
                results.size(), index -> (R) codec.deserialize(results.get(index), Object.class)));
  }

  /** Calls a function without a result on every rank, as {@link #run} does. */
  public CompletableFuture<Done> execute(RankProcedure procedure) {
    return start(Closure.of(procedure, codec), false, results -> Done.getInstance());
  }

  private <T> CompletableFuture<T> start(
      Closure function, boolean hasResult, Function<List<byte[]>, T> read) {
    JobMember.Params params =
        new JobMember.Params(function, hasResult, checkpoints.map(Path::toString));
    CompletableFuture<List<byte[]>> results = JobLaunch.start(ranks, params);
    return forCaller(results, read);
  }

  /** Maps items as {@link #map(Iterable, TaskFunction, Consumer)} does, without a listener. */
  public <T, R> CompletableFuture<List<TaskResult<R>>> map(
      Iterable<T> items, TaskFunction<? super T, R> function) {
    return map(items, function, progress -> {});
  }

  /**
   * Calls a function for each item, on whichever rank is free. A rank runs one task at a time, with
   * its own copy of the captured values. Cancelling the future interrupts the tasks.
   *
   * <p>The tasks of a lost rank are retried on the others. An item fails if it has lost its rank
   * three times, not counting restarts, moves and drains. A task that throws is not retried.
   *
   * @param items are serialized only when it is their turn, so do not modify them until the end
   * @param listener called at most ten times per second, and at the end, before the future
   *     completes. The calls do not overlap, and may block.
   * @return one result for each item, in their order. Does not fail: if no rank is left or the
   *     world is stopped, the unfinished items do.
   * @throws IllegalArgumentException if the function or a captured value can't be serialized; names
   *     its type
   */
  public <T, R> CompletableFuture<List<TaskResult<R>>> map(
      Iterable<T> items, TaskFunction<? super T, R> function, Consumer<TaskProgress> listener) {
    TaskFarm.Work<R> work =
        new TaskFarm.Work<>(
            ranks,
            "map-" + UUID.randomUUID().toString().substring(0, 8),
            Closure.of(requireNonNull(function, "function"), codec),
            scheduler(items),
            requireNonNull(listener, "listener"),
            new CompletableFuture<>());
    ranks
        .system()
        .systemActorOf(TaskFarm.create(work), "mesh-" + work.name(), DispatcherSelector.blocking());
    return forCaller(work.results(), results -> results);
  }

  @SuppressWarnings("unchecked") // the function has returned an R
  private <R> TaskScheduler<R> scheduler(Iterable<?> items) {
    List<Object> copy = new ArrayList<>();
    items.forEach(copy::add);
    return new TaskScheduler<>(
        copy.size(),
        ranks.slice().baseRanks().mapToObj(ranks.id()::proc).toList(),
        index -> serializeItem(copy.get(index)),
        result -> (R) codec.deserialize(result, Object.class));
  }

  private byte[] serializeItem(Object item) {
    if (item == null) {
      throw new IllegalArgumentException("null can't be sent; use Optional.empty()");
    }
    return codec.serialize(item);
  }

  /**
   * Completes on the default executor of CompletableFuture, so that the caller's stages run on no
   * actor's thread. Cancels the source if the caller completes the future first.
   */
  private static <S, T> CompletableFuture<T> forCaller(
      CompletableFuture<S> source, Function<S, T> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    source
        .thenApplyAsync(read)
        .whenCompleteAsync(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(
                    failure instanceof CompletionException ? failure.getCause() : failure);
              }
            });
    result.whenComplete((value, failure) -> source.cancel(false));
    return result;
  }
}
