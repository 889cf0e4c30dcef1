package io.rankmesh.internal.host.service;

import akka.Done;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.proc.service.PreparedValue;
import io.rankmesh.internal.protocol.service.ServiceReport.Loads;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Preparation}s of a node, a few at a time, and closes their values. A shard has at
 * most one value on the node, so that it can use a directory of its own.
 *
 * <p>Each service can always run one load, even if other services occupy all places. Their loads
 * may hang, or be waiting for that very service.
 *
 * <p>A load begins only when its rank fits into the node's capacity. The control plane assigns no
 * more than that, but it can't know when a cancelled load has returned or a value has been closed.
 *
 * <p>A value is closed only when its {@link OngoingWork} has ended or has timed out, because a
 * query that reads a closed file mapping can crash the JVM. Until then, the value keeps its memory
 * and its shard.
 *
 * <p>Thread-safe. It is not part of an actor, because it must still close a value that arrives
 * after the host has stopped.
 */
public final class Preparations {
  private static final Logger LOG = LoggerFactory.getLogger(Preparations.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /** After this time without a reply, an ask has probably been forgotten, and delays no close. */
  private static final Duration LONGEST_WORK = Duration.ofMinutes(5);

  private final int maxRunning;
  private final long capacityBytes;
  private final ClassLoader loader;
  private final Duration workTimeout;
  private final Duration retryDelay;
  private final Set<Task> waiting = new LinkedHashSet<>();

  /** The waiting tasks whose ranks are down. */
  private final Set<Task> urgent = new LinkedHashSet<>();

  /** The waiting tasks that load nothing, and so need only memory. */
  private final Set<Task> reservations = new LinkedHashSet<>();

  /** The task of each shard that is running, or whose value has not been closed. */
  private final Map<ShardId, Task> active = new HashMap<>();

  private final Set<Task> running = new HashSet<>();
  private final Map<WorldId, Duration> longestLoads = new HashMap<>();
  private long usedBytes;

  private record ShardId(WorldId service, int shard) {}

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
    this(maxRunning, capacityBytes, workTimeout, loader, RETRY_DELAY);
  }

  Preparations(
      int maxRunning,
      long capacityBytes,
      Duration workTimeout,
      ClassLoader loader,
      Duration retryDelay) {
    this.workTimeout = workTimeout;
    this.retryDelay = retryDelay;
    this.maxRunning = maxRunning;
    this.capacityBytes = capacityBytes;
    this.loader = loader;
  }

  /**
   * Prepares a rank, and tries again after each failure until the task is released.
   *
   * @param onChange called on any thread when an attempt has ended or is overdue, and when the
   *     task's memory is free again
   */
  public synchronized Task start(Request request, Runnable onChange) {
    Task task = new Task(request, onChange);
    enqueue(task);
    return task;
  }

  /** Returns the state of a service's loads. */
  synchronized Loads loads(WorldId service) {
    return new Loads(
        ranks(service, active.values().stream()),
        ranks(service, Stream.of(urgent, waiting, reservations).flatMap(Set::stream)),
        ranks(service, running.stream().filter(task -> task.isOverdue)),
        longestLoads.containsKey(service),
        Optional.empty());
  }

  private static Set<Integer> ranks(WorldId service, Stream<Task> tasks) {
    return tasks
        .map(task -> task.rank)
        .filter(rank -> rank.world().equals(service))
        .map(rank -> rank.rank().value())
        .collect(Collectors.toSet());
  }

  /**
   * Moves a waiting preparation ahead of those for planned moves, because its rank is down. If
   * planned moves already use the maximum number of concurrent preparations, it may run in addition
   * to them.
   */
  synchronized void prioritize(Task task) {
    task.isUrgent = true;
    if (waiting.remove(task)) {
      enqueue(task);
    }
  }

  /**
   * Cancels a preparation or, if it has finished, closes the value that it has returned. Further
   * calls have no effect.
   */
  public synchronized void release(Task task) {
    if (!task.isReleased) {
      task.isReleased = true;
      waiting.remove(task);
      urgent.remove(task);
      reservations.remove(task);
      task.thread.ifPresent(Thread::interrupt);
      task.value.thenAccept(value -> afterWork(task, () -> close(task, value)));
    }
  }

  /**
   * Completes when the tasks that were released so far have returned, and their values are closed.
   */
  public synchronized CompletableFuture<Done> whenClosed() {
    return CompletableFuture.allOf(
            active.values().stream()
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
      afterWork(
          task,
          () -> {
            close(task, old);
            enqueue(task);
          });
      task.work = newWork();
    }
  }

  private OngoingWork newWork() {
    return new OngoingWork(max(LONGEST_WORK, workTimeout));
  }

  /** Runs code of the application when no work uses the task's current value any more. */
  private void afterWork(Task task, Runnable code) {
    OngoingWork work = task.work;
    CompletableFuture<Done> ended = work.whenEnded(AwakeClock.nanos());
    if (!ended.isDone()) {
      LOG.info(
          "{}: its prepared value stays open for up to {} s, because an ask has no reply yet, or a blocking task is running",
          task.request.name,
          workTimeout.toSeconds());
      AwakeClock.onTimeout(ended, workTimeout, () -> giveUp(task, work));
    }
    Futures.always(ended, () -> onOwnThread(code));
  }

  private void giveUp(Task task, OngoingWork work) {
    LOG.warn(
        "{}: closing its prepared value, although an ask has no reply after {} s, or a blocking task is running; reply to every ask, or raise mesh.proc.ongoing-work-timeout if the work takes longer",
        task.request.name,
        workTimeout.toSeconds());
    work.giveUp();
  }

  private synchronized void enqueue(Task task) {
    if (!task.isReleased) {
      (task.request.load.isEmpty() ? reservations : task.isUrgent ? urgent : waiting).add(task);
      startNext();
    }
  }

  private synchronized void startNext() {
    startEach(reservations, task -> true);
    startEach(urgent, task -> hasTurn(task, other -> other.isUrgent));
    startEach(waiting, task -> hasTurn(task, other -> true));
  }

  /** Returns whether a place is free, or the task's service runs no load that takes precedence. */
  private boolean hasTurn(Task task, Predicate<Task> takesPrecedence) {
    for (Task other : running.size() < maxRunning ? Set.<Task>of() : running) {
      if (other.rank.world().equals(task.rank.world()) && takesPrecedence.test(other)) {
        return false;
      }
    }
    return true;
  }

  private void startEach(Set<Task> queue, Predicate<Task> hasTurn) {
    Iterator<Task> tasks = queue.iterator();
    while (tasks.hasNext()) {
      Task task = tasks.next();
      if (hasTurn.test(task)
          && usedBytes + task.request.bytes <= capacityBytes
          && active.putIfAbsent(task.shard(), task) == null) {
        tasks.remove();
        usedBytes += task.request.bytes;
        if (task.request.load.isPresent()) {
          running.add(task);
          onOwnThread(() -> attempt(task));
        } else {
          task.value.complete(Optional.empty());
        }
      }
    }
  }

  private void attempt(Task task) {
    CompletableFuture<Done> over = new CompletableFuture<>();
    Optional<?> value = Optional.empty();
    long beganNs = AwakeClock.nanos();
    try {
      if (enter(task)) {
        LOG.info("{}: preparing", task.request.name);
        logUntil(over, task.request.name, Thread.currentThread());
        Duration allowed = timeAllowed(task);
        Background.onTimeout(over, allowed, () -> markOverdue(task, allowed));
        value = Optional.of(task.request.load.orElseThrow().call());
        LOG.info("{}: prepared", task.request.name);
      }
    } catch (Throwable e) { // an Error, too, fails only this preparation
      Throwable failure = Throwables.readable(e);
      task.error = Optional.of(Throwables.describe(failure));
      if (!task.isReleased) {
        LOG.error("{}: its preparation has failed", task.request.name, failure);
      }
    } finally {
      over.complete(Done.getInstance());
      leave(task, value, Duration.ofNanos(AwakeClock.nanos() - beganNs));
    }
  }

  private synchronized Duration timeAllowed(Task task) {
    Duration longest = longestLoads.getOrDefault(task.rank.world(), Duration.ZERO);
    return max(task.request.timeAllowed, longest.multipliedBy(2));
  }

  private static Duration max(Duration a, Duration b) {
    return Collections.max(List.of(a, b));
  }

  private synchronized void markOverdue(Task task, Duration allowed) {
    if (running.contains(task)) {
      LOG.warn(
          "{}: its preparation has run for over {} s, so another node may overtake it; if such loads are normal, raise the leave timeout",
          task.request.name,
          allowed.toSeconds());
      task.isOverdue = true;
      task.onChange.run();
    }
  }

  private static void logUntil(CompletableFuture<Done> over, String rank, Thread thread) {
    Background.onTimeout(
        over,
        LOG_INTERVAL,
        () -> {
          LOG.info(
              "{}: still preparing{}",
              rank,
              StackTrace.userFrame(thread.getStackTrace())
                  .map(frame -> ", at " + frame)
                  .orElse(""));
          logUntil(over, rank, thread);
        });
  }

  private synchronized boolean enter(Task task) {
    task.thread = Optional.of(Thread.currentThread());
    return !task.isReleased;
  }

  private synchronized void leave(Task task, Optional<?> value, Duration taken) {
    task.isOverdue = false;
    task.thread = Optional.empty();
    Thread.interrupted();
    running.remove(task);
    if (value.isPresent()) {
      task.error = Optional.empty();
      task.loadTime = taken;
      longestLoads.merge(task.rank.world(), taken, Preparations::max);
      task.value.complete(value);
      startNext();
      task.onChange.run();
    } else {
      deactivate(task);
      Background.after(retryDelay).execute(() -> enqueue(task));
    }
  }

  private void close(Task task, Optional<?> value) {
    try {
      if (value.orElse(null) instanceof AutoCloseable resource) {
        resource.close();
      }
    } catch (Throwable e) {
      LOG.error(
          "{}: closing its prepared value has failed", task.request.name, Throwables.readable(e));
    } finally {
      deactivate(task);
    }
  }

  private synchronized void deactivate(Task task) {
    active.remove(task.shard());
    usedBytes -= task.request.bytes;
    if (task.isReleased) {
      task.closed.complete(Done.getInstance());
    }
    startNext();
    task.onChange.run();
  }

  /** Runs code of the application, which may block. */
  void onOwnThread(Runnable code) {
    Thread thread = Threads.daemon("mesh-preparation", code);
    thread.setContextClassLoader(loader);
    Threads.startWhenPossible(thread::start);
  }

  /** Tracks the preparation of one rank, and holds its value until that is closed. */
  public final class Task implements PreparedValue {
    private final ProcId rank;
    private final Request request;
    private final Runnable onChange;
    private volatile CompletableFuture<Optional<?>> value = new CompletableFuture<>();
    private final CompletableFuture<Done> closed = new CompletableFuture<>();
    private volatile OngoingWork work = newWork();
    private Optional<Thread> thread = Optional.empty();
    private boolean isUrgent;
    private boolean isOverdue;
    private volatile boolean isReleased;
    private volatile Duration loadTime = Duration.ZERO;
    private volatile Optional<String> error = Optional.empty();

    private Task(Request request, Runnable onChange) {
      this.rank = request.rank;
      this.request = request;
      this.onChange = onChange;
    }

    private ShardId shard() {
      return new ShardId(rank.world(), request.shard);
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
