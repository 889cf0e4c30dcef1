package io.rankmesh.internal.proc.lifecycle;

import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.topology.ActorId;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Records which thread runs code of an actor, and since when, so that the code can be reported and
 * interrupted. An actor has one for its handlers, and one for each blocking task. One thread at a
 * time enters and leaves; all other methods may be called on any thread.
 */
public final class ActorThread {
  /** How long a handler must run before it is reported. */
  private static final long LONG_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Thread INTERRUPTING = Threads.daemon("interrupting", () -> {});
  private static final Thread INTERRUPTED = Threads.daemon("interrupted", () -> {});

  /**
   * The tracker of the actor code that each thread ran most recently, for {@link #forEachThread}.
   * Only the thread itself keeps its entry alive, because a tracker refers to a class of the
   * application.
   */
  private static final Map<Thread, WeakReference<Entered>> THREADS =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The calling thread's entry in {@link #THREADS}. */
  private static final ThreadLocal<Entered> ENTERED =
      ThreadLocal.withInitial(() -> {
        Entered entered = new Entered();
        THREADS.put(Thread.currentThread(), new WeakReference<>(entered));
        return entered;
      });

  private final ActorId actor;
  private final AtomicReference<Thread> inside = new AtomicReference<>();
  private @Nullable Class<?> handling; // written before and read after "inside"
  private long since;
  private long threadId;

  private static final class Entered {
    private @Nullable ActorThread last;
  }

  /**
   * What the actor is handling, or last handled.
   *
   * @param source what was observed
   * @param thread runs the actor's code; empty if the actor is idle or was interrupted
   * @param message class of the message; empty if the actor is starting, and for a blocking task
   * @param since when the handling began, as a value of {@link System#nanoTime}
   * @param threadId the thread that runs the actor's code, or ran it last
   */
  public record Observation(
      ActorThread source,
      boolean isBusy,
      Optional<Thread> thread,
      Optional<Class<?>> message,
      long since,
      long threadId) {
    /** Returns whether the actor is still doing the same. */
    public boolean isCurrent() {
      return equals(source.observe());
    }
  }

  ActorThread(ActorId actor) {
    this.actor = actor;
  }

  /** Returns the actor whose code the calling thread is running. */
  static Optional<ActorId> currentActor() {
    ActorThread last = ENTERED.get().last;
    return last != null && last.isInside(Thread.currentThread())
        ? Optional.of(last.actor)
        : Optional.empty();
  }

  /**
   * Visits each thread that has run code of an actor, with the tracker of the code that it ran
   * last.
   */
  public static void forEachThread(BiConsumer<Thread, ActorThread> visitor) {
    THREADS.forEach((thread, entry) -> {
      Entered entered = entry.get();
      ActorThread last = entered == null ? null : entered.last;
      if (last != null) {
        visitor.accept(thread, last);
      }
    });
  }

  public ActorId actor() {
    return actor;
  }

  public Observation observe() {
    boolean isBusy = inside.get() != null;
    return new Observation(
        this,
        isBusy,
        Optional.ofNullable(running()),
        Optional.ofNullable(handling),
        since,
        threadId);
  }

  /** Returns {@link Observation#since}. Only the thread that has entered last may call it. */
  long since() {
    return since;
  }

  /** Describes the current handler of the actor if it has run for a second or longer. */
  Optional<String> activity() {
    Observation observed = observe();
    long nanos = System.nanoTime() - observed.since();
    if (observed.thread().isEmpty() || nanos < LONG_NANOS) {
      return Optional.empty();
    }
    StackTraceElement[] stack = observed.thread().get().getStackTrace();
    if (!observed.isCurrent()) {
      return Optional.empty();
    }
    return Optional.of(
        observed.message().map(type -> "handling " + type.getSimpleName()).orElse("starting")
            + " for "
            + Duration.ofNanos(nanos).toSeconds()
            + " s"
            + StackTrace.userFrame(stack).map(where -> ", at " + where).orElse(""));
  }

  /** Returns true if the thread is running the actor's code. */
  public boolean isInside(Thread thread) {
    return inside.get() == thread;
  }

  /** Interrupts the current activity of the actor, but never a later task of the same thread. */
  void interrupt() {
    Thread thread = running();
    if (thread != null && inside.compareAndSet(thread, INTERRUPTING)) {
      thread.interrupt();
      inside.set(INTERRUPTED);
    }
  }

  /** Returns the thread that runs the actor's code, or null if there is none to interrupt. */
  private @Nullable Thread running() {
    Thread thread = inside.get();
    return thread == INTERRUPTING || thread == INTERRUPTED ? null : thread;
  }

  /** Records that the calling thread starts to run actor code other than a message handler. */
  void enter() {
    enter(null);
  }

  void enter(@Nullable Class<?> message) {
    handling = message;
    since = System.nanoTime();
    ENTERED.get().last = this;
    Thread thread = Thread.currentThread();
    threadId = thread.threadId();
    inside.setRelease(thread);
  }

  void leave() {
    if (!inside.compareAndSet(Thread.currentThread(), null)) {
      while (inside.get() != INTERRUPTED) {
        Thread.onSpinWait();
      }
      Thread.interrupted();
      inside.set(null);
    }
  }
}
