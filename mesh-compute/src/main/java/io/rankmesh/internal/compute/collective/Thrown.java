package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.compute.RemoteException;
import io.rankmesh.internal.error.Throwables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An exception in a form that can be sent to a node that lacks its class.
 *
 * @param chain the exception, then its causes
 */
@JsonTypeName("thrown")
record Thrown(List<Link> chain) {
  private static final int MAX_CAUSES = 16;
  private static final int MAX_FRAMES = 256;

  /** Maximum length of a message, in characters. */
  private static final int MAX_TEXT = 16_384;

  /** One exception of the chain; {@code text} is its {@code toString}. */
  @JsonTypeName("thrown.link")
  record Link(String className, String text, List<Frame> frames) {
    /**
     * Returns whether this exception adds nothing to its cause. That includes the
     * NoClassDefFoundError that follows a failed static initializer.
     */
    boolean onlyWraps(Link cause) {
      return text.equals(className)
          || text.endsWith(cause.text())
          || cause.className().equals(ExceptionInInitializerError.class.getName());
    }
  }

  /** A {@link StackTraceElement}; {@code file} is empty if it is unknown. */
  @JsonTypeName("thrown.frame")
  record Frame(String className, String method, String file, int line) {
    static Frame of(StackTraceElement frame) {
      String file = frame.getFileName() == null ? "" : frame.getFileName();
      return new Frame(frame.getClassName(), frame.getMethodName(), file, frame.getLineNumber());
    }

    StackTraceElement toElement() {
      return new StackTraceElement(className, method, file.isEmpty() ? null : file, line);
    }
  }

  static Thrown of(Throwable exception) {
    List<Link> chain = new ArrayList<>();
    for (Throwable e = exception; e != null && chain.size() < MAX_CAUSES; e = e.getCause()) {
      List<Frame> frames =
          Arrays.stream(e.getStackTrace()).limit(MAX_FRAMES).map(Frame::of).toList();
      chain.add(new Link(e.getClass().getName(), text(e), frames));
    }
    return new Thrown(chain);
  }

  private static String text(Throwable exception) {
    String text;
    try {
      text = String.valueOf(Throwables.describe(exception));
    } catch (Throwable e) {
      return exception.getClass().getName() + ", whose toString threw " + e.getClass().getName();
    }
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + " ...";
  }

  /** Returns the class and message of the exception, and of its cause if it only wraps that. */
  String summary() {
    int root = 0;
    while (root + 1 < chain.size() && chain.get(root).onlyWraps(chain.get(root + 1))) {
      root++;
    }
    String first = chain.get(0).text();
    String cause = chain.get(root).text();
    return first.endsWith(cause) ? first : first + ", caused by " + cause;
  }

  boolean has(Class<? extends Throwable> type) {
    return chain.stream().anyMatch(link -> link.className().equals(type.getName()));
  }

  RemoteException toException() {
    RemoteException cause = null;
    for (int i = chain.size() - 1; i >= 0; i--) {
      Link link = chain.get(i);
      cause = new RemoteException(link.className(), link.text(), cause);
      cause.setStackTrace(
          link.frames().stream().map(Frame::toElement).toArray(StackTraceElement[]::new));
    }
    return requireNonNull(cause);
  }
}
