package io.rankmesh.protocol.routing;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.topology.Labels;
import java.util.function.Supplier;

/**
 * The headers of the message that the current thread is handling. Every message that the thread
 * sends by name or by cast inherits them, which propagates a trace id to all downstream messages.
 */
public final class CurrentHeaders {
  private static final ThreadLocal<Labels> CURRENT = ThreadLocal.withInitial(Labels::none);

  private CurrentHeaders() {}

  /** Returns the current headers; empty if there are none. */
  public static Labels get() {
    return CURRENT.get();
  }

  /** Runs the action with these headers. */
  public static <T> T with(Labels headers, Supplier<T> action) {
    Labels before = CURRENT.get();
    if (headers.equals(before)) {
      return action.get();
    }
    CURRENT.set(headers);
    try {
      return action.get();
    } finally {
      CURRENT.set(before);
    }
  }

  /** Runs the action with these headers. */
  public static void run(Labels headers, Runnable action) {
    with(
        headers,
        () -> {
          action.run();
          return headers;
        });
  }

  /** Returns a behaviour that starts with these headers, on the thread of its actor. */
  public static <M> Behavior<M> startWith(Labels headers, Supplier<Behavior<M>> behavior) {
    return headers.isEmpty()
        ? behavior.get()
        : Behaviors.setup(context -> with(headers, () -> Behavior.start(behavior.get(), context)));
  }
}
