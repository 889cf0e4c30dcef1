package io.rankmesh.compute;

import io.rankmesh.compute.JobMember.Outcome;
import io.rankmesh.compute.TaskWorker.Report;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Decides which worker runs which items of a map, and collects the results. Items and workers are
 * identified by their index. Not thread-safe.
 *
 * <p>Each worker has at most one request, and each request gets one report or failure. An item is
 * therefore always in one place: queued, with a worker, or finished. Batches are sized to take half
 * a time slice at the worker's last rate. A wrong guess costs little, because the worker hands back
 * the rest.
 *
 * <p>Any item of a lost batch may have killed its rank, so each of them is retried alone. So are
 * those of a batch whose request or reply can't be sent.
 */
final class TaskScheduler<R> {
  /** An item that kills its rank leaves one of four ranks, and stays within the restart limit. */
  static final int MAX_ATTEMPTS = 3;

  static final int MAX_BATCH = 1000;
  static final int FIRST_BATCH = 100;

  /** A request for a worker. One without items waits until the worker is idle. */
  record Request(int worker, List<byte[]> items, List<Integer> indices) {}

  private enum State {
    IDLE,
    /** The worker is running a task, or may have been lost. It gets a request without items. */
    UNCONFIRMED,
    ASKED,
    DOWN
  }

  private static final class Worker {
    private final ProcId proc;
    private final Deque<Integer> items = new ArrayDeque<>();
    private State state = State.DOWN;
    private int batchSize = FIRST_BATCH;

    Worker(ProcId proc) {
      this.proc = proc;
    }
  }

  private final List<Worker> workers;
  private final IntFunction<byte[]> serializeItem;
  private final Function<byte[], R> deserializeResult;
  private final BitSet queue = new BitSet();
  private final List<TaskResult<R>> results; // null until the item is finished
  private final BitSet runsAlone = new BitSet();
  private final int[] losses;
  private int completed;
  private int failed;

  /**
   * Creates a scheduler whose workers are all down. If one of the functions throws
   * IllegalArgumentException, that item fails.
   */
  TaskScheduler(
      int items,
      List<ProcId> procs,
      IntFunction<byte[]> serializeItem,
      Function<byte[], R> deserializeResult) {
    this.workers = procs.stream().map(Worker::new).toList();
    this.serializeItem = serializeItem;
    this.deserializeResult = deserializeResult;
    this.results = new ArrayList<>(Collections.nCopies(items, null));
    this.losses = new int[items];
    queue.set(0, items);
  }

  TaskProgress progress() {
    return new TaskProgress(completed, failed, results.size());
  }

  boolean isFinished() {
    return completed == results.size();
  }

  /** Fails the unfinished items. No further event may follow. */
  void abort(RuntimeException cause) {
    IntStream.range(0, results.size())
        .filter(item -> results.get(item) == null)
        .forEach(item -> finish(item, new TaskResult.Failure<>(cause)));
  }

  /** Returns the results, once all items are finished. */
  List<TaskResult<R>> results() {
    return List.copyOf(results);
  }

  /** Returns the requests to send now. The idle workers share a short queue equally. */
  List<Request> dispatch() {
    List<Request> requests = new ArrayList<>();
    int idle = (int) workers.stream().filter(worker -> worker.state == State.IDLE).count();
    for (int index = 0; index < workers.size(); index++) {
      Worker worker = workers.get(index);
      List<byte[]> batch = List.of();
      if (worker.state == State.IDLE) {
        int share = (queue.cardinality() + idle - 1) / idle;
        batch = assign(worker, Math.min(worker.batchSize, share));
        idle--;
      }
      if (worker.state == State.UNCONFIRMED || !batch.isEmpty()) {
        worker.state = State.ASKED;
        requests.add(
            new Request(index, batch, batch.isEmpty() ? List.of() : List.copyOf(worker.items)));
      }
    }
    return requests;
  }

  /** Takes the first items of the queue. */
  private List<byte[]> assign(Worker worker, int maxItems) {
    List<byte[]> batch = new ArrayList<>();
    long bytes = 0;
    int item = queue.nextSetBit(0);
    while (item >= 0
        && batch.size() < maxItems
        && bytes < TaskBatch.MAX_BYTES
        && mayJoin(item, worker.items)) {
      queue.clear(item);
      try {
        byte[] serialized = serializeItem.apply(item);
        batch.add(serialized);
        bytes += serialized.length;
        worker.items.add(item);
      } catch (IllegalArgumentException e) {
        String message = "item " + item + ": " + e.getMessage();
        finish(item, new TaskResult.Failure<>(new IllegalArgumentException(message, e)));
      }
      item = queue.nextSetBit(item);
    }
    return batch;
  }

  private boolean mayJoin(int item, Deque<Integer> batch) {
    return batch.isEmpty() || !runsAlone.get(item) && !runsAlone.get(batch.element());
  }

  /** Records that a worker that was down may be running now. */
  void onStarted(int index) {
    workers.get(index).state = State.UNCONFIRMED;
  }

  /** Ignores what a worker reports about items that it had before it was taken for lost. */
  void onReport(int index, Report report) {
    Worker worker = workers.get(index);
    int finished = Math.min(report.outcomes().size(), worker.items.size());
    for (Outcome outcome : report.outcomes().subList(0, finished)) {
      int item = worker.items.remove();
      finish(item, resultOf(item, outcome, worker.proc));
    }
    int largest = worker.items.isEmpty() ? MAX_BATCH : finished;
    if (finished > 0) {
      worker.batchSize = (int) Math.min(largest, batchSize(finished, report.elapsed()));
    }
    while (worker.items.size() > (report.isBusy() ? 1 : 0)) {
      queue.set(worker.items.removeLast());
    }
    worker.state = report.isBusy() ? State.UNCONFIRMED : State.IDLE;
  }

  private static long batchSize(int finished, Duration elapsed) {
    long targetNanos = TaskWorker.TIME_SLICE.toNanos() / 2;
    return Math.max(1, finished * targetNanos / Math.max(1, elapsed.toNanos()));
  }

  private TaskResult<R> resultOf(int item, Outcome outcome, ProcId proc) {
    if (outcome instanceof JobMember.Failed failure) {
      return failure("item " + item, failure.fault());
    }
    try {
      return new TaskResult.Value<>(
          deserializeResult.apply(((JobMember.Returned) outcome).result()));
    } catch (IllegalArgumentException e) {
      return failure("item " + item, Fault.of(proc, "has no result: " + e.getMessage()));
    }
  }

  /**
   * Retries the items of a worker. Ranks are often lost together, so the idle workers must reply
   * before an item spends an attempt on them.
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
      int item = worker.items.remove();
      if (++losses[item] < MAX_ATTEMPTS) {
        retryAlone(item);
      } else {
        String what = "item %d has lost its rank %d times, and may be the cause";
        finish(item, failure(what.formatted(item, MAX_ATTEMPTS), Fault.lost(worker.proc, cause)));
      }
    }
  }

  /** Queues the items of a worker again. None of them is the cause, so none spends an attempt. */
  void onStoppedOnRequest(int index) {
    Worker worker = workers.get(index);
    worker.state = State.DOWN;
    worker.items.forEach(queue::set);
    worker.items.clear();
  }

  boolean hasItems(int index) {
    return !workers.get(index).items.isEmpty();
  }

  /** Records that the request for a worker can't be serialized. */
  void onUnsent(int index, String cause) {
    failOrSplit(
        workers.get(index),
        item ->
            new TaskResult.Failure<>(new IllegalArgumentException("item " + item + ": " + cause)));
  }

  /** Records that the report of a worker can't be serialized or deserialized. */
  void onInvalidReply(int index, String cause) {
    Worker worker = workers.get(index);
    Fault fault = Fault.of(worker.proc, "has no result: " + cause);
    failOrSplit(worker, item -> failure("item " + item, fault));
  }

  /** Only an item that was alone is known to be the cause. */
  private void failOrSplit(Worker worker, IntFunction<TaskResult<R>> failure) {
    if (worker.items.size() == 1) {
      finish(worker.items.element(), failure.apply(worker.items.element()));
    } else {
      worker.items.forEach(this::retryAlone);
    }
    worker.items.clear();
    worker.state = State.UNCONFIRMED;
  }

  private void retryAlone(int item) {
    runsAlone.set(item);
    queue.set(item);
  }

  private TaskResult<R> failure(String prefix, Fault fault) {
    return new TaskResult.Failure<>(new RankException(prefix + ": " + fault.text(), fault));
  }

  private void finish(int item, TaskResult<R> result) {
    results.set(item, result);
    completed++;
    failed += result instanceof TaskResult.Failure ? 1 : 0;
  }
}
