package io.rankmesh.internal.telemetry;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.topology.Labels;
import java.time.Instant;
import java.util.concurrent.Executor;

/**
 * A span of a distributed trace, and the context in which its work runs. Thread-safe.
 *
 * <p>This class itself does nothing. It is used unless the application has the OpenTelemetry API.
 */
public class Trace {
  /** Stands for work that the mesh does not trace, and leaves the context of a thread alone. */
  public static final Trace NONE = new Trace();

  /** The empty context, from which the others are created. */
  private static volatile Trace root = TraceLoader.rootIn(Trace.class.getClassLoader());

  /** Restores the previous context of its thread when it is closed. */
  public interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  /** The side of a request for which a span stands. */
  public enum Side {
    CALLER,
    MEMBER
  }

  protected Trace() {}

  /** Uses the OpenTelemetry API that an application's class loader sees, unless one is in use. */
  public static synchronized void findApiIn(ClassLoader application) {
    if (root == NONE) {
      root = TraceLoader.rootIn(application);
    }
  }

  /** Returns the context that belongs to no trace. */
  public static Trace empty() {
    return root;
  }

  /** Returns the context of the calling thread. */
  public static Trace current() {
    return root.ofThread();
  }

  /** Returns the context that the sender of a message has put into its {@link #headers}. */
  public static Trace of(Labels headers) {
    return root.extract(headers);
  }

  protected Trace ofThread() {
    return this;
  }

  protected Trace extract(Labels headers) {
    return this;
  }

  /** Returns false if this context belongs to no trace. The mesh never begins a trace. */
  public boolean exists() {
    return false;
  }

  /**
   * Returns whether a request in this context gets spans. The mesh's own requests don't, because
   * the polls of a job would fill its caller's trace.
   */
  public final boolean hasSpansFor(Class<?> request) {
    return exists() && !request.getName().startsWith("io.rankmesh.internal.");
  }

  /** Returns the headers of W3C Trace Context; none unless the trace {@link #exists}. */
  public Labels headers() {
    return Labels.none();
  }

  /**
   * Makes this the context of the calling thread, even if it belongs to no trace: a Java agent may
   * have passed the trace of another message to that thread.
   */
  public Scope enter() {
    return () -> {};
  }

  /** Returns an executor whose tasks {@link #enter} this context. */
  public Executor wrap(Executor executor) {
    return executor;
  }

  /** Starts a child of this span, which the caller must {@link #end}. */
  public Trace startSpan(String name, Side side, Instant start) {
    return this;
  }

  public void set(String attribute, String value) {}

  public void set(String attribute, long value) {}

  /** Adds an event for a rank that has not answered with a value. */
  public void addFailure(int rank, FailureCause cause) {}

  /** Gives the span the status of an error. */
  public void fail(String description) {}

  /** Ends the span. Later calls, and later changes to the span, have no effect. */
  public void end() {}
}
