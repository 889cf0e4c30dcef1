package io.rankmesh.internal.compute.task;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.japi.pf.PFBuilder;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSlice;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.TaskProgress;
import io.rankmesh.compute.TaskResult;
import io.rankmesh.internal.compute.checkpoint.CheckpointLocation;
import io.rankmesh.internal.compute.checkpoint.StoredResults;
import io.rankmesh.internal.compute.closure.CodeServer.Prepared;
import io.rankmesh.internal.compute.closure.Variable;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.compute.job.RankVariables;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.settings.MeshProps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Spliterator;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code Compute.map}, which applies a function to many items on the ranks, as an Akka
 * stream. One stage serializes the items and looks up the results of earlier runs. The {@link
 * TaskFarm} then computes and saves the rest. Both may block, so an async boundary separates them.
 *
 * @param directory where the results are saved, if anywhere
 */
public record TaskMap<T, R>(
    WorldSlice ranks,
    Prepared function,
    Optional<CheckpointLocation> directory,
    boolean isOrdered,
    Consumer<TaskProgress> listener) {
  private static final long CHUNK_BYTES = 256 << 10;

  /**
   * Keeps the stream's buffers at one element, and keeps a caller's supervision strategy from
   * skipping tasks.
   */
  private static final Attributes ATTRIBUTES =
      Attributes.inputBuffer(1, 1)
          .and(ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider()));

  private static final Attributes BLOCKING =
      ATTRIBUTES.and(ActorAttributes.dispatcher(MeshProps.BLOCKING_DISPATCHER));

  /**
   * Returns a flow that applies the function to each element on the ranks. Each materialization is
   * a run of its own.
   */
  public Flow<T, TaskResult<R>, NotUsed> flow() {
    return Flow.<T, TaskResult<R>, NotUsed>fromMaterializer(
            (materializer, attributes) -> {
              Run run = new Run(this);
              return Flow.<T>create()
                  .map(run::read)
                  .recover(new PFBuilder<Throwable, Task>().matchAny(run::failure).build())
                  .addAttributes(BLOCKING)
                  .async()
                  .via(run.compute(OptionalLong.empty()))
                  .mapConcat(chunk -> chunk)
                  .map(this::result)
                  .addAttributes(ATTRIBUTES);
            })
        .mapMaterializedValue(_ -> NotUsed.getInstance());
  }

  /**
   * Applies the function to the items on the ranks, and returns the results. The work starts when
   * the caller requests the first result.
   */
  public <V> Stream<V> stream(Stream<? extends T> items, Function<TaskResult<R>, V> unwrap) {
    Results<V> results = new Results<>(this, items, unwrap);
    return StreamSupport.stream(results, false).onClose(results::close);
  }

  @SuppressWarnings("unchecked") // the function has returned an R
  private TaskResult<R> result(Task task) {
    if (task.result instanceof TaskResult.Failure<byte[]> failure) {
      if (task.isFatal) {
        throw failure.error();
      }
      return new TaskResult.Failure<>(failure.error());
    }
    try {
      return new TaskResult.Value<>(
          (R) function.codec().deserialize(requireNonNull(task.result).orThrow(), Object.class));
    } catch (IllegalArgumentException e) {
      if (task.isStored) {
        throw new CheckpointException(
            "the result of item %s in %s can't be restored: %s. Use the program that wrote it, or another directory"
                .formatted(task.index, directory.orElseThrow().path(), e.getMessage()),
            e);
      }
      return new TaskResult.Failure<>(
          new IllegalArgumentException(
              "the result of item " + task.index + ": " + e.getMessage(), e));
    }
  }

  /** The state that the stream stages of one {@code Compute.map} call share. */
  static final class Run {
    /**
     * Completed when the {@link TaskFarm} ends or the caller closes the stream. The workers then
     * stop.
     */
    final CompletableFuture<Done> ended = new CompletableFuture<>();

    private final TaskMap<?, ?> map;

    /** Completed by the first item of a map with checkpoints, because that may wait for a rank. */
    private final CompletableFuture<StoredResults> stored = new CompletableFuture<>();

    private final Optional<ItemFiles> files;
    private final SpillFile spilled = new SpillFile();
    private long items;

    Run(TaskMap<?, ?> map) {
      this.map = map;
      this.files =
          map.directory.map(where ->
              new ItemFiles(
                  Path.of(where.path()),
                  map.function.paths(),
                  map.function.inputs().mayWriteFiles()));
    }

    /** Serializes an item before the next is read, because the source may reuse its object. */
    Task read(Object item) {
      long index = items++;
      byte[] bytes;
      try {
        if (item == null) {
          throw new IllegalArgumentException("null can't be sent; use Optional.empty()");
        }
        bytes = map.function.codec().serialize(item);
      } catch (IllegalArgumentException e) {
        return Task.failed(
            index, new IllegalArgumentException("item " + index + ": " + e.getMessage(), e));
      }
      return files.isEmpty() ? new Task(index, bytes, 0) : lookUp(index, item, bytes, files.get());
    }

    /** Returns the task of an item, which is finished if a valid result is stored. */
    private Task lookUp(long index, Object item, byte[] bytes, ItemFiles watcher) {
      List<Object> parts = new ArrayList<>(List.of(item));
      Task task =
          new Task(index, bytes, Digests.ofValue(item, bytes, map.function.codec(), parts::add));
      task.files = watcher.of(item, parts);
      results()
          .find(index, task.digest)
          .filter(found -> watcher.areUnchanged(task.files, found))
          .ifPresent(found -> {
            task.finishOnDisk(found.result());
            task.isStored = true;
          });
      return task;
    }

    private StoredResults results() {
      if (!stored.isDone()) {
        List<Variable> variables = map.function.inputs().variables();
        try {
          stored.complete(
              new StoredResults(
                  RankVariables.addTo(map.directory.orElseThrow(), variables, map.ranks).join()));
        } catch (CompletionException e) {
          throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
      }
      return stored.resultNow();
    }

    /**
     * Turns an exception of the input stream into a task that fails the whole {@code Compute.map}
     * call.
     */
    Task failure(Throwable e) {
      return Task.fatal(
          e instanceof RuntimeException own
              ? own
              : new MeshException(map.ranks + ": cannot read the items of a map: " + e, e));
    }

    Flow<Task, List<Task>, NotUsed> compute(OptionalLong total) {
      return Flow.fromGraph(new TaskFarm(map, total, this))
          .addAttributes(Attributes.inputBuffer(16, 16))
          .map(Task::load)
          .via(chunks())
          .watchTermination((unused, terminated) -> {
            Futures.always(Background.fromAkka(terminated), this::close);
            return unused;
          })
          .addAttributes(BLOCKING)
          .async();
    }

    /**
     * Appends a task's result to the checkpoint directory, if there is one.
     *
     * @param watermark a lower bound for the item index of all later calls, if results are ordered
     * @param shouldLeaveMemory whether to drop the result from the heap, and read it back later
     *     from that directory or the {@link SpillFile}
     */
    void store(Task task, long watermark, boolean shouldLeaveMemory) {
      byte[] result = requireNonNull(task.result).orThrow();
      Optional<Supplier<byte[]>> onDisk =
          files.map(watcher ->
              results()
                  .add(task.index, task.digest, watermark, result, watcher.stamps(task.files)));
      if (shouldLeaveMemory) {
        onDisk.or(() -> spilled.add(result)).ifPresent(task::finishOnDisk);
      }
    }

    /**
     * Flushes new results to the checkpoint directory, if there is one. {@link TaskFarm} calls this
     * before it emits them.
     */
    void flush() {
      if (stored.isDone()) {
        stored.resultNow().flush();
      }
    }

    private void close() {
      stored.thenAccept(StoredResults::close);
      spilled.close();
    }

    private static Flow<Task, List<Task>, NotUsed> chunks() {
      return Flow.<Task>create()
          .<List<Task>>batchWeighted(
              CHUNK_BYTES,
              Task::sizeBytes,
              first -> new ArrayList<>(List.of(first)),
              (chunk, next) -> {
                chunk.add(next);
                return chunk;
              });
    }
  }

  /**
   * Feeds the Java stream of results, and deserializes each on the consumer's thread. An exception
   * on that thread cancels the remaining tasks.
   */
  private static final class Results<V> implements Spliterator<V> {
    private final TaskMap<?, ?> map;
    private final Stream<?> items;
    private final Function<Task, V> value;
    private final Run run;
    private @Nullable SinkQueueWithCancel<List<Task>> queue; // null until the run starts
    private Iterator<Task> chunk = Collections.emptyIterator();
    private boolean hasEnded;
    private volatile boolean isClosed;

    <R> Results(TaskMap<?, R> map, Stream<?> items, Function<TaskResult<R>, V> unwrap) {
      this.map = map;
      this.items = items;
      this.run = new Run(map);
      this.value = task -> unwrap.apply(map.result(task));
    }

    private synchronized SinkQueueWithCancel<List<Task>> queue() {
      if (queue == null && !isClosed) {
        Spliterator<?> input = items.sequential().spliterator();
        OptionalLong total =
            LongStream.of(input.getExactSizeIfKnown()).filter(size -> size >= 0).findAny();
        ItemReader reader = new ItemReader(input, run::read, run::failure);
        run.ended.thenRun(reader::close);
        queue =
            Source.unfold(reader, same -> same.take().map(task -> Pair.create(same, task)))
                .addAttributes(BLOCKING)
                .async()
                .via(run.compute(total))
                .runWith(Sink.<List<Task>>queue().addAttributes(ATTRIBUTES), map.ranks.system());
      }
      if (isClosed) {
        throw new CancellationException(map.ranks + ": the map was closed");
      }
      return requireNonNull(queue);
    }

    @Override
    public boolean tryAdvance(Consumer<? super V> action) {
      boolean hasAdvanced = false;
      try {
        if (!chunk.hasNext() && !hasEnded) {
          chunk = nextChunk().iterator();
          hasEnded = !chunk.hasNext();
        }
        if (!hasEnded) {
          action.accept(value.apply(chunk.next()));
          hasAdvanced = true;
        }
        return hasAdvanced;
      } finally {
        if (!hasAdvanced) {
          close();
        }
      }
    }

    private List<Task> nextChunk() {
      try {
        return Lifetime.get(map.ranks.system())
            .run(() -> Background.fromAkka(queue().pull()))
            .get()
            .orElse(List.of());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CancellationException(map.ranks + ": the caller of the map was interrupted");
      } catch (ExecutionException e) {
        if (e.getCause() instanceof CheckpointException unwritten) {
          throw unwritten;
        }
        if (e.getCause() instanceof MeshException failure && failure.isSystemTerminated()) {
          throw failure;
        }
        throw isClosed
            ? new CancellationException(map.ranks + ": the map was closed")
            : new MeshException(
                map.ranks
                    + ": the map can't continue: "
                    + Throwables.message(requireNonNull(e.getCause())),
                e.getCause());
      }
    }

    synchronized void close() {
      if (isClosed) {
        return;
      }
      isClosed = true; // first, because cancelling wakes a caller that waits for a chunk
      if (queue != null) {
        queue.cancel();
      }
      run.ended.complete(Done.getInstance()); // the farm learns of the cancellation only later
    }

    @Override
    public @Nullable Spliterator<V> trySplit() {
      return null;
    }

    @Override
    public long estimateSize() {
      return Long.MAX_VALUE;
    }

    @Override
    public int characteristics() {
      return ORDERED | NONNULL;
    }
  }
}
