package io.rankmesh.internal.compute.task;

import io.rankmesh.compute.TaskProgress;
import java.io.Console;
import java.io.PrintStream;
import java.util.function.Consumer;

/** Draws the progress of a {@code Compute.map} call on one line of a terminal. */
public record ProgressBar(PrintStream terminal) implements Consumer<TaskProgress> {
  private static final int WIDTH = 30;

  /** Returns whether this JVM runs in a terminal. */
  @SuppressWarnings("SystemConsoleNull") // since Java 25, it is null again without a terminal
  public static boolean isOnTerminal() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  @Override
  public void accept(TaskProgress progress) {
    long total = progress.total().orElse(-1);
    int filled = total <= 0 ? 0 : (int) (WIDTH * progress.completed() / total);
    String count =
        total < 0
            ? "%,d".formatted(progress.completed())
            : "[%s%s] %,d of %,d"
                .formatted(
                    "#".repeat(filled), " ".repeat(WIDTH - filled), progress.completed(), total);
    String failures = progress.failed() == 0 ? "" : ", %,d failed".formatted(progress.failed());
    String items = (total < 0 ? progress.completed() : total) == 1 ? " item" : " items";
    terminal.print("\r" + count + items + failures + (progress.completed() == total ? "\n" : ""));
    terminal.flush();
  }
}
