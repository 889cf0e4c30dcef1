package io.rankmesh.internal.compute.collective;

import io.rankmesh.actor.ActorRuntime;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.error.Throwables;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the blocking operations of an {@code AsyncCommunicator} on threads of its actor. Operations
 * whose {@link Call}s have the same group and description, such as the collectives of one group,
 * run in order. Thread-safe.
 */
public final class Operations {
  private final Endpoint endpoint;
  private final ActorRuntime runtime;

  /**
   * The unfinished operations, with one queue for each set that must run in order. The first of
   * each queue is running.
   */
  private final Map<String, Queue<Operation<?>>> sequences = new HashMap<>();

  private record Operation<T>(Call call, Supplier<T> code, CompletableFuture<T> result) {
    String sequence() {
      return call.text() + call.group().id();
    }
  }

  public Operations(Endpoint endpoint, ActorRuntime runtime) {
    this.endpoint = endpoint;
    this.runtime = runtime;
    endpoint.whenClosed().thenRun(this::failAll);
  }

  public <T> CompletableFuture<T> submit(Call call, Supplier<T> code) {
    Operation<T> operation = new Operation<>(call, code, new CompletableFuture<>());
    boolean isFirst = add(operation);
    if (endpoint.whenClosed().isDone()) {
      failAll();
    } else if (isFirst) {
      start(operation);
    }
    return operation.result().copy();
  }

  private synchronized boolean add(Operation<?> operation) {
    Queue<Operation<?>> queue =
        sequences.computeIfAbsent(operation.sequence(), sequence -> new ArrayDeque<>());
    queue.add(operation);
    return queue.size() == 1;
  }

  private void start(Operation<?> operation) {
    runtime.runBlocking(operation.call().toString(), () -> run(operation));
  }

  /**
   * Runs an operation, starts the one queued behind it, and only then completes the future. A
   * blocking callback therefore can't delay the queue.
   */
  private <T> void run(Operation<T> operation) {
    T value;
    try {
      value = operation.code().get();
      endpoint.flush(operation.call());
    } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      next(operation).ifPresent(this::start);
      operation.result().completeExceptionally(Throwables.readable(e));
      return;
    }
    next(operation).ifPresent(this::start);
    operation.result().complete(value);
  }

  private synchronized Optional<Operation<?>> next(Operation<?> done) {
    Queue<Operation<?>> queue = sequences.getOrDefault(done.sequence(), new ArrayDeque<>());
    queue.poll();
    if (queue.isEmpty()) {
      sequences.remove(done.sequence());
    }
    return Optional.ofNullable(queue.peek());
  }

  /**
   * Fails all unfinished operations after the {@link Endpoint} has closed. They might otherwise
   * never complete, because a terminated actor starts no threads.
   */
  private void failAll() {
    for (Operation<?> open : takeAll()) {
      Throwable failure = endpoint.failure(open.call());
      Callbacks.threads().execute(() -> open.result().completeExceptionally(failure));
    }
  }

  private synchronized List<Operation<?>> takeAll() {
    List<Operation<?>> all = sequences.values().stream().flatMap(Queue::stream).toList();
    sequences.clear();
    return all;
  }
}
