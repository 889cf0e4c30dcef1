package io.rankmesh.it.program;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Adds the output of the programs of a test to its failure. JUnit finds this class as a service.
 */
public final class OutputOfPrograms
    implements BeforeEachCallback,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private static final int LINES = 300;
  private static final int LINES_IN_SUMMARY = 6;
  private static final List<Program> PROGRAMS = new CopyOnWriteArrayList<>();

  /** Output in place of a stack trace. */
  private static final class Printed extends Exception {
    private static final long serialVersionUID = 1L;

    private Printed(String output) {
      super(output, null, false, false);
    }
  }

  static void add(Program program) {
    PROGRAMS.add(program);
  }

  @Override
  public void beforeEach(ExtensionContext test) {
    PROGRAMS.removeIf(program -> !program.isAlive());
  }

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withOutput(failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withOutput(failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withOutput(failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withOutput(failure);
  }

  @Override
  public void handleAfterAllMethodExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    throw withOutput(failure);
  }

  private static Throwable withOutput(Throwable cause) {
    Throwable failure = cause instanceof AssertionError ? withLastErrors(cause) : cause;

    PROGRAMS.stream()
        .flatMap(
            program -> Stream.of(program.stdout(), program.stderr()).map(end -> of(program, end)))
        .forEach(failure::addSuppressed);
    return failure;
  }

  /** Maven's summary of a failure shows only its message. */
  private static Throwable withLastErrors(Throwable failure) {
    if (PROGRAMS.isEmpty()) {
      return failure;
    }
    Program last = PROGRAMS.get(PROGRAMS.size() - 1);
    String errors = last(last.stderr().lines(), LINES_IN_SUMMARY);
    return new AssertionError(failure.getMessage() + "\nstderr ends with:\n" + errors, failure);
  }

  private static String last(List<String> lines, int count) {
    return String.join("\n", lines.subList(Math.max(0, lines.size() - count), lines.size()));
  }

  private static Printed of(Program program, Output output) {
    List<String> lines = output.lines();
    String last = last(lines, LINES);
    return new Printed(output.name() + " (" + program + "), " + lines.size() + " lines:\n" + last);
  }
}
