package io.rankmesh.internal.telemetry;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.topology.Labels;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A context of the OpenTelemetry API. Its spans go to the global OpenTelemetry instance. Only
 * {@link TraceLoader} may load this class.
 */
public final class OpenTelemetryTrace extends Trace {
  private static final boolean HAS_AGENT =
      ClassLoader.getSystemResource("io/opentelemetry/javaagent/OpenTelemetryAgent.class") != null;

  private static final boolean HAS_GET_OR_NOOP =
      Arrays.stream(GlobalOpenTelemetry.class.getMethods())
          .anyMatch(method -> method.getName().equals("getOrNoop"));

  private static final TextMapGetter<Labels> HEADERS =
      new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // older versions of the API require it
        public Iterable<String> keys(Labels headers) {
          return headers.entries().keySet();
        }

        @Override
        public @Nullable String get(@Nullable Labels headers, String key) {
          return headers == null ? null : headers.entries().get(key);
        }
      };

  private final Context context;
  private final Span span;

  public OpenTelemetryTrace() {
    this(Context.root());
  }

  private OpenTelemetryTrace(Context context) {
    this.context = context;
    this.span = Span.fromContext(context);
  }

  @Override
  protected Trace ofThread() {
    return new OpenTelemetryTrace(Context.current());
  }

  @Override
  protected Trace extract(Labels headers) {
    return new OpenTelemetryTrace(
        W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS));
  }

  /**
   * Returns the global OpenTelemetry instance. Prefers {@code getOrNoop} of API version 1.57,
   * because {@code get} sets the instance permanently, so that an application could not register
   * its own after the first traced message. With a Java agent, uses {@code get}, because the agent
   * provides the instance and may support only that method.
   */
  private static OpenTelemetry global() {
    return HAS_GET_OR_NOOP && !HAS_AGENT
        ? GlobalOpenTelemetry.getOrNoop()
        : GlobalOpenTelemetry.get();
  }

  @Override
  public boolean exists() {
    return span.getSpanContext().isValid();
  }

  @Override
  public Labels headers() {
    if (!exists()) {
      return Labels.none();
    }
    Map<String, String> headers = new HashMap<>();
    W3CTraceContextPropagator.getInstance()
        .inject(context, headers, (same, key, value) -> headers.put(key, value));
    return new Labels(headers);
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker") // the caller closes it
  public Scope enter() {
    return context.makeCurrent()::close;
  }

  @Override
  public Executor wrap(Executor executor) {
    return context.wrap(executor);
  }

  @Override
  public Trace startSpan(String name, Side side, Instant start) {
    Span child =
        global()
            .getTracer("io.rankmesh")
            .spanBuilder(name)
            .setParent(context)
            .setSpanKind(side == Side.CALLER ? SpanKind.CLIENT : SpanKind.SERVER)
            .setStartTimestamp(start)
            .startSpan();
    return new OpenTelemetryTrace(context.with(child));
  }

  @Override
  public void set(String attribute, String value) {
    span.setAttribute(attribute, value);
  }

  @Override
  public void set(String attribute, long value) {
    span.setAttribute(attribute, value);
  }

  @Override
  public void addFailure(int rank, FailureCause cause) {
    if (span.isRecording()) {
      span.addEvent(
          "mesh.failure",
          Attributes.builder()
              .put("mesh.rank", rank)
              .put("error.type", cause.getClass().getSimpleName())
              .put("mesh.cause", cause.toString())
              .build());
    }
  }

  @Override
  public void fail(String description) {
    span.setStatus(StatusCode.ERROR, description);
  }

  @Override
  public void end() {
    span.end();
  }
}
