package io.rankmesh.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * What a test needs besides a JDK. A missing prerequisite skips the test on a developer's machine,
 * and fails it if the environment variable {@code CI} is {@code true}.
 */
public final class Prerequisites {
  private Prerequisites() {}

  /** Returns the path of a program on the PATH or in /usr/sbin, or skips or fails the test. */
  public static Path program(String name, String debianPackage) {
    return programFrom(name, "Debian: " + debianPackage);
  }

  /** Like {@link #program}, for one that comes from another source. */
  public static Path programFrom(String name, String source) {
    String directories = System.getenv("PATH") + File.pathSeparator + "/usr/sbin";
    return Stream.of(directories.split(File.pathSeparator))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> missing(name + " is not installed (" + source + ")"));
  }

  /** Returns the exception that skips or fails the test. */
  public static RuntimeException missing(String reason) {
    return Boolean.parseBoolean(System.getenv("CI"))
        ? new IllegalStateException(reason + "; no test may be skipped with CI=true")
        : new TestAbortedException(reason);
  }
}
