package io.rankmesh.admin;

import akka.Done;
import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The exception that crashed a program or an actor.
 *
 * @param error type and message of the exception, in one line
 * @param frame the innermost call in the user's own code, such as {@code
 *     shop.Trainer.load(Trainer.java:88)} or {@code load(train.py:88)}
 */
@ApiMayChange
@JsonTypeName("stack-trace")
public record StackTrace(String error, Optional<String> frame) {
  /** Maximum length of an error in characters, because a world may have many failures. */
  private static final int MAX_ERROR = 300;

  /** Maximum number of causes that are followed, because a chain of causes may be a cycle. */
  private static final int MAX_CAUSES = 100;

  /**
   * Number of lines to search backwards for the type of a Java exception, whose message may have
   * several lines.
   */
  private static final int MAX_MESSAGE_LINES = 10;

  /**
   * Number of final output lines in which {@link #isAtEnd} looks for a stack frame. The innermost
   * Python frame is followed by its source line, the error, and often a warning.
   */
  private static final int LAST_LINES = 8;

  /**
   * Matches the names of classes that are not the user's: the JDK, Akka, Scala, the mesh, their
   * libraries, and the classes that the JVM generates for lambdas.
   */
  private static final Pattern NOT_USERS =
      Pattern.compile(
          "(java|javax|jdk|sun|com\\.sun|scala|%s)\\..*"
                  .formatted(Pattern.quote(Done.class.getPackageName()))
              + "|(com\\.fasterxml\\.jackson|com\\.typesafe|ch\\.qos\\.logback|org\\.slf4j|tlschannel)\\..*"
              + "|io\\.rankmesh\\.(actor|admin|agent|bootstrap|cli|compute|http|internal|metrics)\\..*"
              + "|io\\.rankmesh\\.(protocol|service|system|topology)\\..*"
              + "|io\\.rankmesh\\.[A-Z].*"
              + "|.*\\$\\$Lambda.*");

  /** Matches the rank prefix that PyTorch adds to each line, such as {@code [rank3]:}. */
  private static final Pattern RANK = Pattern.compile("^\\[rank\\d+]: ?");

  private static final String CAUSED_BY = "Caused by: ";

  /**
   * Matches the class name and message of a Java exception. The number of package segments is
   * bounded, because each repetition takes stack space.
   */
  private static final Pattern JAVA_ERROR =
      Pattern.compile("\\b((?:[a-z_][\\w$]*\\.){1,30}[A-Z][\\w$]*(?:: .*)?)$");

  private static final Pattern JAVA_FRAME =
      Pattern.compile("^\\s+at (?:[^\\s(]*/)?([\\w.$]+\\.[\\w$<>]+\\(.*\\))");
  private static final Pattern NO_HEAP = Pattern.compile("java\\.lang\\.OutOfMemoryError.*");
  private static final Pattern PYTHON_FRAME =
      Pattern.compile("^\\s+File \"(?:.*/)?([^\"/]+)\", line (\\d+), in (\\S+)");
  private static final Pattern PYTHON_LIBRARY =
      Pattern.compile("\"(.*/(site-packages|dist-packages|lib/python[\\d.]+)/.*|<frozen .*)\"");

  public StackTrace {
    error = cut(error, MAX_ERROR);
  }

  static String cut(String text, int length) {
    return text.length() <= length ? text : text.substring(0, length) + " ...";
  }

  /**
   * Returns whether a class belongs to the user, not to the JDK, Akka, Scala or the mesh.
   *
   * @hidden
   */
  @InternalApi
  public static boolean isUserCode(String className) {
    return !NOT_USERS.matcher(className).matches();
  }

  /**
   * Returns the last exception that a Java or Python program has printed. For Java, this is the
   * innermost cause.
   *
   * @param output the last lines of its standard error, oldest first
   * @hidden
   */
  @InternalApi
  public static Optional<StackTrace> find(List<String> output) {
    List<String> lines = output.stream().map(line -> RANK.matcher(line).replaceFirst("")).toList();
    for (int i = lines.size() - 1; i >= 0; i--) {
      if (JAVA_FRAME.matcher(lines.get(i)).find()) {
        return javaError(lines, i);
      }
      if (PYTHON_FRAME.matcher(lines.get(i)).find()) {
        return pythonError(lines, i);
      }
      Matcher noHeap = NO_HEAP.matcher(lines.get(i));
      if (noHeap.find()) {
        return Optional.of(new StackTrace(noHeap.group(), Optional.empty()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether the output ends with an exception, apart from a few lines.
   *
   * @hidden
   */
  @InternalApi
  public static boolean isAtEnd(List<String> output) {
    return find(output).isPresent()
        && output.stream()
            .skip(Math.max(0, output.size() - LAST_LINES))
            .map(line -> RANK.matcher(line).replaceFirst(""))
            .anyMatch(line -> JAVA_FRAME.matcher(line).find() || PYTHON_FRAME.matcher(line).find());
  }

  /**
   * Summarizes a Java exception. Its innermost cause is appended to the error, and the frame is the
   * innermost one in the user's code of any cause.
   */
  public static StackTrace of(Throwable thrown) {
    List<Throwable> chain =
        Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    String error = oneLine(thrown);
    String innermost = oneLine(chain.getLast());
    return new StackTrace(
        error.contains(innermost) ? error : cut(error, MAX_ERROR / 2) + ", caused by " + innermost,
        chain.stream()
            .flatMap(cause -> userFrame(cause.getStackTrace()).stream())
            .reduce((outer, inner) -> inner));
  }

  private static String oneLine(Throwable thrown) {
    return String.valueOf(thrown).strip().replaceAll("\\s*\\R\\s*", " ");
  }

  /**
   * Returns the innermost frame that is {@linkplain #isUserCode the user's}.
   *
   * @hidden
   */
  @InternalApi
  public static Optional<String> userFrame(StackTraceElement[] stack) {
    return Stream.of(stack)
        .filter(frame -> isUserCode(frame.getClassName()))
        .findFirst()
        .map(StackTrace::format);
  }

  /**
   * Formats a frame as in a stack trace, without class loader and module.
   *
   * @hidden
   */
  @InternalApi
  public static String format(StackTraceElement frame) {
    String text = frame.toString();
    return text.substring(text.lastIndexOf('/') + 1);
  }

  /** Returns the type of the exception, such as {@code ValueError}. */
  public String type() {
    return error.split(":", 2)[0];
  }

  /** Returns the innermost call in the user's code of a printed Java exception. */
  private static Optional<String> frame(List<String> lines) {
    Optional<String> innermost = Optional.empty();
    boolean isFirst = true;
    for (String line : lines) {
      Matcher frame = JAVA_FRAME.matcher(line);
      if (line.startsWith(CAUSED_BY)) {
        isFirst = true;
      } else if (isFirst && frame.find() && isUserCode(frame.group(1))) {
        innermost = Optional.of(frame.group(1));
        isFirst = false;
      }
    }
    return innermost;
  }

  /**
   * Parses a printed Java exception. Returns empty if the line with its type is not found.
   *
   * @param last index of the last frame
   */
  private static Optional<StackTrace> javaError(List<String> lines, int last) {
    int header = last;
    while (header >= 0 && isInsideTrace(lines.get(header))) {
      header--;
    }
    int first = header;
    while (first > 0
        && (lines.get(first).startsWith(CAUSED_BY) || isInsideTrace(lines.get(first)))) {
      first--;
    }
    Optional<String> frame = frame(lines.subList(Math.max(0, first), last + 1));
    for (int i = header; i >= Math.max(0, header - MAX_MESSAGE_LINES); i--) {
      Matcher error = JAVA_ERROR.matcher(lines.get(i));
      if (error.find()) {
        return Optional.of(new StackTrace(error.group(1), frame));
      }
    }
    return Optional.empty();
  }

  private static boolean isInsideTrace(String line) {
    return line.matches("\\s+(at|\\.\\.\\.) .*");
  }

  /**
   * Parses a printed Python traceback. Returns empty if no error follows the frames.
   *
   * @param last index of the innermost frame, which Python prints last
   */
  private static Optional<StackTrace> pythonError(List<String> lines, int last) {
    Optional<String> error =
        lines.subList(last + 1, lines.size()).stream()
            .filter(line -> !line.isBlank() && !Character.isWhitespace(line.charAt(0)))
            .findFirst();
    Optional<String> frame = Optional.empty();
    for (int i = last; i >= 0 && frame.isEmpty() && !lines.get(i).startsWith("Traceback"); i--) {
      Matcher call = PYTHON_FRAME.matcher(lines.get(i));
      if (call.find() && !PYTHON_LIBRARY.matcher(lines.get(i)).find()) {
        frame = Optional.of("%s(%s:%s)".formatted(call.group(3), call.group(1), call.group(2)));
      }
    }
    Optional<String> users = frame;
    return error.map(text -> new StackTrace(text, users));
  }

  /** Returns text such as {@code ValueError: no data at load(train.py:88)}. */
  @Override
  public String toString() {
    return error + frame.map(" at "::concat).orElse("");
  }
}
