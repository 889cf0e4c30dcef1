package io.rankmesh.internal.error;

import java.util.Collection;
import java.util.stream.Collectors;

/** Lays out the texts of errors. */
public final class ErrorText {
  private ErrorText() {}

  /** Returns the lines as the indented continuation of an error's first line. */
  public static String indented(Collection<String> lines) {
    return lines.stream()
        .map(line -> "\n  " + line.replace("\n", "\n  "))
        .collect(Collectors.joining());
  }
}
