package io.rankmesh.internal.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.subprocess.environment.ProcConfig;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/**
 * The main class of the JVM procs of these tests. Prints its identity, a setting of its host, and
 * the file code.txt of its world's code.
 */
final class HelloProc {
  /** Property of a proc that neither joins nor ends on SIGTERM. */
  static final String STAYS = "stays";

  private HelloProc() {}

  public static void main(String[] arguments) throws IOException {
    System.out.println("I am " + System.getenv("MESH_PROC_ID") + ", " + System.getProperty("who"));
    System.out.println(ProcConfig.ofHost(System.getenv()).getInt(TestHost.THREADS) + " thread");
    InputStream code = HelloProc.class.getResourceAsStream("/code.txt");
    if (code != null) {
      System.out.println(new String(code.readAllBytes(), UTF_8));
    }
    if (Boolean.getBoolean(STAYS)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> new CompletableFuture<>().join()));
      System.err.println("no license");
      new CompletableFuture<>().join();
    }
    System.err.println("bye");
    System.exit(3);
  }
}
