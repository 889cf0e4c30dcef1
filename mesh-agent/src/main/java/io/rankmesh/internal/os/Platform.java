package io.rankmesh.internal.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The operating system of this JVM. Prefer to check for a feature, where that is possible. */
public final class Platform {
  static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
  public static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");

  /**
   * A name for this machine, such as {@code node7-1f03a2bc}, for use in file names on shared file
   * systems. It combines the host name and the machine id, because cloned machines share the id and
   * unnamed ones share the host name. All systems without {@code /proc} get the same name.
   */
  public static final String MACHINE =
      "%s-%08x"
          .formatted(
              read("/proc/sys/kernel/hostname", "localhost").replaceAll("[^\\w.-]", "_"),
              read("/etc/machine-id", "").hashCode());

  private Platform() {}

  private static String read(String file, String otherwise) {
    try {
      return Files.readString(Path.of(file)).strip();
    } catch (IOException missing) {
      return otherwise;
    }
  }
}
