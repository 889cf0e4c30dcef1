package io.rankmesh.internal.compute.task;

import io.rankmesh.compute.TaskProgress;
import io.rankmesh.compute.TaskResult;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.JobMember;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.task.TaskWorker.Report;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;

/**
 * Decides which worker runs which items of {@code Compute.map}, and buffers a limited number of
 * items until their results are taken. Workers are identified by their index. Not thread-safe.
 *
 * <p>Each worker has at most one request, and each request gets one report or failure. An item is
 * therefore always in one place: queued, with a worker, or finished. Batches are sized to take half
 * of {@link TaskWorker#TIME_SLICE} at the worker's last rate. A wrong guess costs little, because
 * the worker hands back the rest.
 *
 * <p>Any item of a lost batch may have killed its rank, so each of them is retried alone. So are
 * those of a batch whose request or reply can't be sent. Ranks may share a JVM, so the last attempt
 * of an item runs while no other task does.
 */
final class TaskScheduler {
  /**
   * The most attempts for one item. With three, an item that crashes every rank it runs on leaves
   * one of four ranks alive, and stays within the world's restart limit.
   */
  static final int MAX_ATTEMPTS = 3;

  static final int MAX_BATCH = 1000;
  static final int FIRST_BATCH = 100;

  /**
   * The memory limit for items and unconsumed results. It is exceeded if workers would otherwise
   * stay idle.
   */
  static final long WINDOW_BYTES = 16 << 20;

  /** A batch for a worker. An empty batch asks the worker to reply when it is idle. */
  record Request(int worker, List<byte[]> items, List<Long> indices) {}

  /** Receives the result of each successful task at once, so that it can be written to disk. */
  interface Storage {
    /**
     * Stores the result of a task that has succeeded.
     *
     * @param watermark the index below which all items are finished, if results are ordered
     * @param shouldLeaveMemory whether too many results wait for a slow item, so that this one
     *     should be {@linkplain Task#finishOnDisk moved to disk}
     */
    void add(Task task, long watermark, boolean shouldLeaveMemory);
  }

  private enum State {
    IDLE,
    /** The worker is busy or may be lost. It must answer an empty request before it gets items. */
    UNCONFIRMED,
    ASKED,
    DOWN
  }

  private static final class Worker {
    private final ProcId proc;
    private final Deque<Task> items = new ArrayDeque<>();
    private State state = State.DOWN;
    private int batchSize = FIRST_BATCH;

    Worker(ProcId proc) {
      this.proc = proc;
    }
  }

  private final List<Worker> workers;
  private final boolean isOrdered;
  private final Storage storage;
  private final Queue<Task> queue =
      new PriorityQueue<>(Comparator.comparingLong(task -> task.index));

  /**
   * The tasks in the order in which {@link #poll} returns them. If results are unordered, a task is
   * added only when it is finished.
   */
  private final Queue<Task> output = new ArrayDeque<>();

  private int held;
  private long heldBytes;
  private int results;
  private long resultBytes;
  private long completed;
  private long failed;
  private boolean hasIdleWorker;
  private boolean hasLastAttempts;

  /** Creates a scheduler whose workers are all down. */
  TaskScheduler(List<ProcId> procs, boolean isOrdered, Storage storage) {
    this.workers = procs.stream().map(Worker::new).toList();
    this.isOrdered = isOrdered;
    this.storage = storage;
  }

  TaskProgress progress(OptionalLong total) {
    return new TaskProgress(completed, failed, total);
  }

  boolean hasRoom() {
    return held < 2 * workers.size()
        || (held < 4L * MAX_BATCH * workers.size() && heldBytes < WINDOW_BYTES);
  }

  /** Adds the next input item, and queues it for a worker unless it already has a result. */
  void add(Task task) {
    held++;
    heldBytes += task.sizeBytes();
    if (isOrdered) {
      output.add(task);
    }
    if (task.result == null) {
      queue.add(task);
    } else {
      onFinished(task);
    }
  }

  /** Removes and returns the next task to emit, or returns empty if its result is not ready. */
  Optional<Task> poll() {
    if (output.isEmpty() || output.element().result == null) {
      return Optional.empty();
    }
    Task task = output.remove();
    held--;
    heldBytes -= task.sizeBytes();
    results--;
    resultBytes -= task.sizeBytes();
    return Optional.of(task);
  }

  boolean isEmpty() {
    return held == 0;
  }

  /** Fails the unfinished items. Afterwards, only {@link #poll} may be called. */
  void abort(RuntimeException cause) {
    workers.forEach(worker -> queue.addAll(worker.items));
    workers.forEach(worker -> worker.items.clear());
    while (!queue.isEmpty()) {
      finish(queue.remove(), new TaskResult.Failure<>(cause));
    }
  }

  /**
   * Drops the first unfinished item and all later ones. Afterwards, only {@link #poll} may be
   * called.
   */
  void discardUnfinished() {
    List<Task> ready = output.stream().takeWhile(task -> task.result != null).toList();
    output.clear();
    output.addAll(ready);
    held = ready.size();
    queue.clear();
  }

  /**
   * Returns whether a worker is idle and the next queued item may start, so that {@link #dispatch}
   * is worth calling.
   */
  boolean mayDispatch() {
    return hasIdleWorker && !queue.isEmpty() && mayStart(queue.element());
  }

  /**
   * Assigns queued items to the idle workers, and returns the requests to send to workers. If there
   * are too few items for full batches, splits them evenly.
   */
  List<Request> dispatch() {
    List<Request> requests = new ArrayList<>();
    int idle = (int) workers.stream().filter(worker -> worker.state == State.IDLE).count();
    hasIdleWorker = false;
    for (int index = 0; index < workers.size(); index++) {
      Worker worker = workers.get(index);
      if (worker.state == State.IDLE) {
        assign(worker, Math.min(worker.batchSize, (queue.size() + idle - 1) / idle));
        idle--;
      }
      if (worker.state == State.IDLE && worker.items.isEmpty()) {
        hasIdleWorker = true;
      } else if (worker.state == State.IDLE || worker.state == State.UNCONFIRMED) {
        List<Task> batch = worker.state == State.IDLE ? List.copyOf(worker.items) : List.of();
        worker.state = State.ASKED;
        requests.add(
            new Request(
                index,
                batch.stream().map(task -> task.item).toList(),
                batch.stream().map(task -> task.index).toList()));
      }
    }
    return requests;
  }

  /** Moves the next batch from the head of the queue to a worker. */
  private void assign(Worker worker, int maxItems) {
    long bytes = 0;
    while (!queue.isEmpty()
        && worker.items.size() < maxItems
        && bytes < TaskBatch.MAX_BYTES
        && mayStart(queue.element())
        && mayJoin(queue.element(), worker.items)) {
      bytes += queue.element().item.length;
      worker.items.add(queue.remove());
    }
  }

  /**
   * Returns whether a task may start now. While unconsumed results fill {@link #WINDOW_BYTES}, only
   * the next task to be emitted may. A task on its last retry must run alone.
   */
  private boolean mayStart(Task task) {
    return (resultBytes < WINDOW_BYTES || results < workers.size() || task == output.peek())
        && (!hasLastAttempts || mayRunBesideOthers(task));
  }

  private boolean mayRunBesideOthers(Task task) {
    return workers.stream()
        .map(worker -> worker.items.peek())
        .allMatch(other -> other == null || (!isLastAttempt(task) && !isLastAttempt(other)));
  }

  private static boolean isLastAttempt(Task task) {
    return task.losses == MAX_ATTEMPTS - 1;
  }

  private static boolean mayJoin(Task task, Deque<Task> batch) {
    return batch.isEmpty() || (!task.runsAlone && !batch.element().runsAlone);
  }

  /** Records that a worker was spawned. It gets items once it has answered an empty request. */
  void onStarted(int index) {
    workers.get(index).state = State.UNCONFIRMED;
  }

  /**
   * Records a worker's results, requeues the items that it hands back, and adapts its batch size.
   * Ignores the results of items that were requeued when the worker seemed lost.
   */
  void onReport(int index, Report report) {
    Worker worker = workers.get(index);
    int finished = Math.min(report.outcomes().size(), worker.items.size());
    for (Outcome outcome : report.outcomes().subList(0, finished)) {
      Task task = worker.items.remove();
      finish(
          task,
          outcome instanceof JobMember.Failed failure
              ? failure("item " + task.index, failure.fault())
              : new TaskResult.Value<>(((JobMember.Returned) outcome).result()));
    }
    int largest = worker.items.isEmpty() ? MAX_BATCH : finished;
    if (finished > 0) {
      worker.batchSize = (int) Math.min(largest, batchSize(finished, report.elapsed()));
    }
    while (worker.items.size() > (report.isBusy() ? 1 : 0)) {
      queue.add(worker.items.removeLast());
    }
    worker.state = report.isBusy() ? State.UNCONFIRMED : State.IDLE;
  }

  private static long batchSize(int finished, Duration elapsed) {
    long targetNanos = TaskWorker.TIME_SLICE.toNanos() / 2;
    return Math.max(1, finished * targetNanos / Math.max(1, elapsed.toNanos()));
  }

  /**
   * Requeues the items of a lost worker, or fails those without attempts left. Idle workers must
   * reply before they get more items, because ranks are often lost together.
   */
  void onLost(int index, String cause) {
    Worker worker = workers.get(index);
    worker.state = State.DOWN;
    if (!worker.items.isEmpty()) {
      workers.stream()
          .filter(other -> other.state == State.IDLE)
          .forEach(other -> other.state = State.UNCONFIRMED);
    }
    while (!worker.items.isEmpty()) {
      Task task = worker.items.remove();
      if (++task.losses < MAX_ATTEMPTS) {
        hasLastAttempts |= isLastAttempt(task);
        retryAlone(task);
      } else {
        finish(
            task,
            failure(
                "item %d has lost its rank %d times, and may be the cause"
                    .formatted(task.index, MAX_ATTEMPTS),
                Fault.lost(worker.proc, cause)));
      }
    }
  }

  /**
   * Requeues the items of a worker whose rank was restarted, moved or drained. This does not count
   * toward their {@link #MAX_ATTEMPTS}.
   */
  void onStoppedOnRequest(int index) {
    Worker worker = workers.get(index);
    worker.state = State.DOWN;
    queue.addAll(worker.items);
    worker.items.clear();
  }

  /**
   * Queues the items of a worker again, because its connection has failed. Returns false if that
   * has happened to one of them too often, as with a blocked port.
   */
  boolean onUntransferred(int index) {
    Worker worker = workers.get(index);
    worker.items.forEach(task -> task.failedTransfers++);
    boolean mayRetry = worker.items.stream().allMatch(task -> task.failedTransfers < MAX_ATTEMPTS);
    queue.addAll(worker.items);
    worker.items.clear();
    worker.state = State.UNCONFIRMED;
    return mayRetry;
  }

  boolean hasItems(int index) {
    return !workers.get(index).items.isEmpty();
  }

  /** Records that the request for a worker can't be serialized. */
  void onUnsent(int index, String cause) {
    failOrSplit(
        workers.get(index),
        item -> new TaskResult.Failure<>(new IllegalArgumentException(item + ": " + cause)));
  }

  /** Records that the report of a worker can't be serialized or deserialized. */
  void onInvalidReply(int index, String cause) {
    Worker worker = workers.get(index);
    Fault fault = Fault.of(worker.proc, "has no result: " + cause);
    failOrSplit(worker, item -> failure(item, fault));
  }

  /**
   * Fails the worker's item if it has only one. Otherwise retries each item alone, to find the one
   * at fault.
   */
  private void failOrSplit(Worker worker, Function<String, TaskResult<byte[]>> failure) {
    if (worker.items.size() == 1) {
      finish(worker.items.element(), failure.apply("item " + worker.items.element().index));
    } else {
      worker.items.forEach(this::retryAlone);
    }
    worker.items.clear();
    worker.state = State.UNCONFIRMED;
  }

  private void retryAlone(Task task) {
    task.runsAlone = true;
    queue.add(task);
  }

  private static TaskResult<byte[]> failure(String prefix, Fault fault) {
    return new TaskResult.Failure<>(fault.toException(prefix + ": " + fault.text()));
  }

  private void finish(Task task, TaskResult<byte[]> result) {
    heldBytes -= task.sizeBytes();
    task.finish(result);
    if (result instanceof TaskResult.Value) {
      Task first = isOrdered ? output.element() : task;
      storage.add(
          task,
          first.index,
          first.result == null && resultBytes + task.sizeBytes() > WINDOW_BYTES / 2);
    }
    heldBytes += task.sizeBytes();
    onFinished(task);
  }

  private void onFinished(Task task) {
    results++;
    resultBytes += task.sizeBytes();
    completed++;
    failed += task.result instanceof TaskResult.Failure ? 1 : 0;
    if (!isOrdered) {
      output.add(task);
    }
  }
}
