package io.rankmesh.internal.host.service;

import akka.Done;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.host.service.LoadQueue.ShardId;
import io.rankmesh.internal.host.service.Watchdog.Call;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.proc.service.PreparedValue;
import io.rankmesh.internal.protocol.service.ServiceReport.Loads;
import io.rankmesh.internal.time.Backoff;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Preparation}s of a node when its {@link LoadQueue} admits them, repeats those
 * that fail, and closes their values.
 *
 * <p>A value keeps its memory and its shard until the {@link ValueCloser} has closed it.
 *
 * <p>Thread-safe. It is not part of an actor, because it must still close a value that arrives
 * after the host has stopped.
 */
public final class Preparations {
  private static final Logger LOG = LoggerFactory.getLogger(Preparations.class);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(3);
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);

  private final LoadQueue queue;
  private final ValueCloser closer;
  private final Alarms alarms;
  private final Executor loadThreads;
  private final Map<WorldId, Duration> longestLoads = new HashMap<>();

  /**
   * What a rank needs before its member can start.
   *
   * @param name what the log calls the rank
   * @param bytes the memory that it takes until its value is closed
   * @param load empty if the service has no preparation
   * @param timeAllowed after this time, the load is overdue, unless another one of its service has
   *     taken half as long on this node
   */
  public record Request(
      ProcId rank,
      String name,
      int shard,
      long bytes,
      Optional<Callable<?>> load,
      Duration timeAllowed) {}

  /**
   * @param workTimeout how long a value that no member needs stays open for ongoing work
   * @param loader the context class loader for the application's code
   */
  public Preparations(
      int maxRunning, long capacityBytes, Duration workTimeout, ClassLoader loader) {
    this(maxRunning, capacityBytes, workTimeout, loader, Alarms.AWAKE);
  }

  Preparations(
      int maxRunning, long capacityBytes, Duration workTimeout, ClassLoader loader, Alarms alarms) {
    this.queue = new LoadQueue(maxRunning, capacityBytes);
    this.closer = new ValueCloser(workTimeout, loader, alarms);
    this.alarms = alarms;
    this.loadThreads = new CallThreads("mesh-preparation", loader, alarms);
  }

  /**
   * Prepares a rank, and tries again after each failure until the task is released.
   *
   * @param onChange called on any thread when an attempt has ended, when an attempt or a close is
   *     overdue, and when the task's memory is free again. It must not block.
   */
  public synchronized Task start(Request request, Runnable onChange) {
    Task task = new Task(request, onChange);
    enqueue(task);
    return task;
  }

  /** Returns the state of a service's loads. */
  synchronized Loads loads(WorldId service) {
    Set<Integer> blocked =
        queue
            .holders()
            .filter(task -> task.service().equals(service) && task.blocksItsShard())
            .map(task -> task.request.shard)
            .collect(Collectors.toSet());
    return new Loads(
        ranks(service, queue.holders()),
        ranks(service, queue.waiting()),
        ranks(service, queue.loading().filter(task -> task.isOverdue() && !task.isReleased)),
        longestLoads.containsKey(service),
        Optional.of(blocked).filter(shards -> !shards.isEmpty()));
  }

  private static Set<Integer> ranks(WorldId service, Stream<Task> tasks) {
    return tasks
        .filter(task -> task.service().equals(service))
        .map(task -> task.request.rank.rank().value())
        .collect(Collectors.toSet());
  }

  /**
   * Moves a waiting preparation ahead of those for planned moves, because its rank is down. If
   * planned moves already use the maximum number of concurrent preparations, it may run in addition
   * to them.
   */
  synchronized void prioritize(Task task) {
    if (!task.isUrgent) {
      task.isUrgent = true;
      if (task.request.load.isPresent() && queue.remove(task)) {
        enqueue(task);
      }
    }
  }

  /** Ends the wait of a task after its failed attempt, if it is in one. */
  synchronized void retry(Task task) {
    if (task.retryWait.complete(Done.getInstance())) {
      enqueue(task);
    }
  }

  /** Returns the means to keep the shards of a service from loading while they are deleted. */
  ShardFiles.Locks locks(WorldId service) {
    return new ShardFiles.Locks() {
      @Override
      public boolean tryLock(int shard) {
        synchronized (Preparations.this) {
          return queue.tryLock(new ShardId(service, shard));
        }
      }

      @Override
      public void unlock(int shard) {
        synchronized (Preparations.this) {
          queue.unlock(new ShardId(service, shard));
          startNext();
        }
      }
    };
  }

  /**
   * Cancels a preparation or, if it has finished, closes the value that it has returned. Further
   * calls have no effect.
   */
  public synchronized void release(Task task) {
    if (!task.isReleased) {
      task.isReleased = true;
      queue.remove(task);
      task.retryWait.complete(Done.getInstance());
      task.loading.ifPresent(Watchdog::cancelLoad);
      task.value.thenAccept(value -> close(task, value));
    }
  }

  /**
   * Completes when the tasks that were released so far have returned, and their values are closed.
   */
  public synchronized CompletableFuture<Done> whenClosed() {
    return CompletableFuture.allOf(
            queue
                .holders()
                .filter(task -> task.isReleased)
                .map(task -> task.closed)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  private synchronized void reload(Task task) {
    if (!task.isReleased && task.value.isDone()) {
      Optional<?> old = task.value.join();
      task.value = new CompletableFuture<>();
      task.isUrgent = true;
      close(task, old);
      task.work = closer.newWork();
    }
  }

  private static Duration max(Duration a, Duration b) {
    return Collections.max(List.of(a, b));
  }

  private synchronized void enqueue(Task task) {
    if (!task.isReleased) {
      queue.add(task);
    }
    startNext();
  }

  private synchronized void startNext() {
    for (Task task : queue.admit()) {
      if (task.request.load.isPresent()) {
        Watchdog watchdog = watchdog(task, Call.LOAD);
        Duration longest = longestLoads.getOrDefault(task.service(), Duration.ZERO);
        task.loading = Optional.of(watchdog);
        watchdog.limit(max(task.request.timeAllowed, longest.multipliedBy(2)));
        loadThreads.execute(() -> attempt(task, watchdog));
      } else {
        task.value.complete(Optional.empty());
      }
    }
  }

  private Watchdog watchdog(Task task, Call call) {
    return new Watchdog(
        alarms,
        task.request.name,
        call,
        () -> {
          startNext();
          task.onChange.run();
        });
  }

  private void attempt(Task task, Watchdog watchdog) {
    Object value;
    try {
      LOG.info("{}: preparing", task.request.name);
      value = watchdog.run(task.request.load.orElseThrow());
    } catch (Throwable e) { // an Error, too, fails only this preparation
      onFailed(task, Throwables.readable(e));
      return;
    }
    LOG.info("{}: prepared", task.request.name);
    onPrepared(task, value, watchdog.elapsed());
  }

  private synchronized void onPrepared(Task task, Object value, Duration taken) {
    task.loading = Optional.empty();
    queue.freePlace(task);
    task.error = Optional.empty();
    task.retries.reset();
    task.loadTime = taken;
    longestLoads.merge(task.service(), taken, Preparations::max);
    task.value.complete(Optional.of(value));
    startNext();
    task.onChange.run();
  }

  private void onFailed(Task task, Throwable failure) {
    String error = Throwables.describe(failure);
    if (!task.isReleased) {
      LOG.error("{}: its preparation has failed", task.request.name, failure);
    }
    synchronized (this) {
      task.loading = Optional.empty();
      queue.freePlace(task);
      if (!task.isReleased) {
        task.retryWait = new CompletableFuture<>();
        alarms.unless(task.retryWait, task.retries.next(), () -> retry(task));
      }
      task.error = Optional.of(error);
      free(task);
      startNext();
      task.onChange.run();
    }
  }

  private void close(Task task, Optional<?> value) {
    closer.close(task.request.name, value, task.work, () -> watchClose(task), () -> onClosed(task));
  }

  private Watchdog watchClose(Task task) {
    Watchdog watchdog = watchdog(task, Call.CLOSE);
    task.closing = Optional.of(watchdog);
    return watchdog;
  }

  /** Prepares the rank again, unless the task is released. */
  private synchronized void onClosed(Task task) {
    task.closing = Optional.empty();
    free(task);
    enqueue(task);
    task.onChange.run();
  }

  private void free(Task task) {
    queue.freeShardAndMemory(task);
    if (task.isReleased) {
      task.closed.complete(Done.getInstance());
    }
  }

  /** Tracks the preparation of one rank, and holds its value until that is closed. */
  public final class Task implements PreparedValue {
    private final Request request;
    private final Runnable onChange;
    private final CompletableFuture<Done> closed = new CompletableFuture<>();
    private final Backoff retries = new Backoff(FIRST_RETRY, LONGEST_RETRY);
    private volatile CompletableFuture<Optional<?>> value = new CompletableFuture<>();
    private volatile CompletableFuture<Done> retryWait =
        CompletableFuture.completedFuture(Done.getInstance());
    private volatile OngoingWork work = closer.newWork();
    private Optional<Watchdog> loading = Optional.empty();
    private volatile Optional<Watchdog> closing = Optional.empty();
    private boolean isUrgent;
    private volatile boolean isReleased;
    private volatile Duration loadTime = Duration.ZERO;
    private volatile Optional<String> error = Optional.empty();

    private Task(Request request, Runnable onChange) {
      this.request = request;
      this.onChange = onChange;
    }

    Request request() {
      return request;
    }

    WorldId service() {
      return request.rank.world();
    }

    ShardId shard() {
      return new ShardId(service(), request.shard);
    }

    boolean isUrgent() {
      return isUrgent;
    }

    /** Returns whether a load is running, and has outlasted its time. */
    boolean isOverdue() {
      return loading.isPresent() && loading.get().isOverdue();
    }

    /** Returns whether the latest attempt has failed, and the next one is not due yet. */
    boolean awaitsRetry() {
      return !retryWait.isDone();
    }

    private boolean blocksItsShard() {
      return (isReleased && isOverdue()) || closing.filter(Watchdog::isOverdue).isPresent();
    }

    @Override
    public CompletableFuture<Optional<?>> value() {
      return value;
    }

    @Override
    public Optional<String> error() {
      return error;
    }

    @Override
    public Duration loadTime() {
      return loadTime;
    }

    @Override
    public OngoingWork work() {
      return work;
    }

    @Override
    public void reload() {
      Preparations.this.reload(this);
    }
  }
}
