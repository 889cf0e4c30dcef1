package io.rankmesh.internal.shell;

import java.io.IOException;

/** A program does not exist or is not executable. */
public final class CommandException extends IOException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private CommandException(String message, int exitCode) {
    super(message);
    this.exitCode = exitCode;
  }

  static CommandException notFound(String program, String reason) {
    return new CommandException(program + ": " + reason, 127);
  }

  static CommandException notExecutable(String program, String reason) {
    return new CommandException(program + ": " + reason, 126);
  }

  /** Returns the exit code with which a shell reports this error. */
  public int exitCode() {
    return exitCode;
  }
}
