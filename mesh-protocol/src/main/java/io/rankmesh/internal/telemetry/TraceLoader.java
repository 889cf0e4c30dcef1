package io.rankmesh.internal.telemetry;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import org.slf4j.LoggerFactory;

/**
 * Links {@link OpenTelemetryTrace} against the application's OpenTelemetry API. The mesh's own
 * class loader may not see that API, as with {@code mesh host --classpath}.
 */
final class TraceLoader extends ClassLoader {
  private static final String ADAPTER = Trace.class.getPackageName() + ".OpenTelemetryTrace";

  private TraceLoader(ClassLoader application) {
    super(application);
  }

  /** Returns the empty context of the API that a loader sees, or else {@link Trace#NONE}. */
  static Trace rootIn(ClassLoader application) {
    if (application.getResource("io/opentelemetry/api/trace/Span.class") == null) {
      return Trace.NONE;
    }
    try {
      return (Trace) new TraceLoader(application).loadClass(ADAPTER).getConstructor().newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      LoggerFactory.getLogger(Trace.class)
          .warn("messages carry no traces; add opentelemetry-api 1.x with its dependencies", e);
      return Trace.NONE;
    }
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith(ADAPTER)) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    String file = "/" + name.replace('.', '/') + ".class";
    try (InputStream in = requireNonNull(Trace.class.getResourceAsStream(file), file)) {
      byte[] code = in.readAllBytes();
      return defineClass(name, code, 0, code.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
