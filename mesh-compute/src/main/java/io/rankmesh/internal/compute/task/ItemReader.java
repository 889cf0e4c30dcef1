package io.rankmesh.internal.compute.task;

import io.rankmesh.internal.concurrent.Threads;
import java.util.Optional;
import java.util.Spliterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Reads the items of a Java stream on a thread of its own, a little ahead of their consumer.
 * Pulling them through an iterator would buffer the whole output of a {@code flatMap}.
 */
final class ItemReader {
  private static final int AHEAD_BYTES = 256 << 10;

  private final BlockingQueue<Optional<Task>> tasks = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(AHEAD_BYTES);
  private volatile boolean isClosed;

  /**
   * Starts the thread that reads the items. If the stream throws, {@code failure} turns the
   * exception into a final task.
   */
  ItemReader(Spliterator<?> items, Function<Object, Task> read, Function<Throwable, Task> failure) {
    Runnable readAll =
        () -> {
          try {
            items.forEachRemaining(item -> put(read.apply(item)));
          } catch (Throwable e) {
            tasks.add(Optional.of(failure.apply(e)));
          }
          tasks.add(Optional.empty());
        };
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Threads.startWhenPossible(() -> {
      Thread thread = Threads.daemon("mesh-map-input", readAll);
      thread.setContextClassLoader(loader);
      thread.start();
    });
  }

  private void put(Task task) {
    room.acquireUninterruptibly(weight(task));
    if (isClosed) {
      throw new CancellationException("the map has ended");
    }
    tasks.add(Optional.of(task));
  }

  /**
   * Blocks until the next input item is read, and returns it as a task. Returns empty at the end of
   * the input.
   */
  Optional<Task> take() throws InterruptedException {
    Optional<Task> next = tasks.take();
    next.ifPresent(task -> room.release(weight(task)));
    return next;
  }

  /**
   * Stops reading at the next item. The thread is not interrupted, because that would close a file
   * channel of the caller.
   */
  void close() {
    isClosed = true;
    room.release(AHEAD_BYTES);
    tasks.add(Optional.empty());
  }

  private static int weight(Task task) {
    return (int) Math.min(AHEAD_BYTES / 2, task.sizeBytes());
  }
}
