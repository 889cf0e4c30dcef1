package io.rankmesh.internal.compute.collective;

import io.rankmesh.actor.ActorRuntime;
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
 * Runs the blocking operations of an {@link AsyncCommunicator} on threads of its actor. Those with
 * the same group and text form a sequence, and run one after the other. Thread-safe.
 */
public final class Operations {
  private final Endpoint endpoint;
  private final ActorRuntime runtime;

  /** The first operation of each queue is running. */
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

  /** Starts the next operation first, so that a continuation of this one can't hold it up. */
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

  /** The threads of an actor that has terminated never start. */
  private void failAll() {
    takeAll().forEach(open -> open.result().completeExceptionally(endpoint.failure(open.call())));
  }

  private synchronized List<Operation<?>> takeAll() {
    List<Operation<?>> all = sequences.values().stream().flatMap(Queue::stream).toList();
    sequences.clear();
    return all;
  }
}
