package io.rankmesh;

import io.rankmesh.internal.launch.LocalMesh;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Starts meshes whose procs do not write to the console of the tests. */
final class RedirectedMesh {
  private RedirectedMesh() {}

  /** Starts a mesh that writes the output of its processes to {@code output}. */
  static LocalMesh start(OutputStream output) {
    PrintStream stdout = System.out;
    PrintStream stderr = System.err;
    PrintStream redirected = new PrintStream(output, true, StandardCharsets.UTF_8);
    System.setOut(redirected);
    System.setErr(redirected);
    try {
      return LocalMesh.start();
    } finally {
      System.setOut(stdout);
      System.setErr(stderr);
    }
  }
}
