package io.rankmesh.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The state of this process's standard input. Without {@code /proc}, it counts as a pipe. */
final class StandardInput {
  // Positions in /proc/self/stat after the name.
  private static final int GROUP = 2;
  private static final int FOREGROUND_GROUP = 5;

  private StandardInput() {}

  /** Returns whether a pipe or file has bytes that have not been read. */
  static boolean hasUnreadData() {
    try {
      return !isTerminal() && System.in.available() > 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether this is a background job, which a read from its terminal would suspend. */
  static boolean isInBackground() {
    if (!isTerminal()) {
      return false;
    }
    try {
      String stat = Files.readString(Path.of("/proc/self/stat"), ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      long foreground = Long.parseLong(fields[FOREGROUND_GROUP]);
      return foreground > 0 && foreground != Long.parseLong(fields[GROUP]);
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isTerminal() {
    try {
      Path file = Files.readSymbolicLink(Path.of("/proc/self/fd/0"));
      return file.toString().matches("/dev/(pts/|tty|console).*");
    } catch (IOException e) {
      return false;
    }
  }
}
