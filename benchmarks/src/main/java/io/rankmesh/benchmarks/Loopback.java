package io.rankmesh.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The loopback interface of a Linux machine. */
public final class Loopback {
  private Loopback() {}

  /** Returns the bytes that it has carried, including TCP/IP headers. */
  public static long bytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/net/dev")).stream()
        .map(line -> line.strip().split("[: ]+"))
        .filter(fields -> fields[0].equals("lo"))
        .map(fields -> Long.parseLong(fields[1]))
        .findFirst()
        .orElseThrow();
  }
}
