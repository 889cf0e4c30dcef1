package io.rankmesh.internal.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.process.HeartbeatSocket;
import io.rankmesh.internal.process.ParentWatch;
import io.rankmesh.internal.process.ProcConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The main class of the JVM procs of these tests. Prints its identity, a setting of its host, and
 * the file code.txt of its world's code.
 */
final class HelloProc {
  /** Property of a proc that neither joins nor ends on SIGTERM. */
  static final String STAYS = "stays";

  /** Property with a file. The proc answers its host as soon as the file exists. */
  static final String ANSWERS = "answers";

  private HelloProc() {}

  public static void main(String[] arguments) throws IOException {
    System.out.println("I am " + System.getenv("MESH_PROC_ID") + ", " + System.getProperty("who"));
    System.out.println(ProcConfig.ofHost(System.getenv()).getInt(TestHost.THREADS) + " thread");
    InputStream code = HelloProc.class.getResourceAsStream("/code.txt");
    if (code != null) {
      System.out.println(new String(code.readAllBytes(), UTF_8));
    }
    if (System.getProperty(ANSWERS) != null) {
      answerWhenExists(Path.of(System.getProperty(ANSWERS)));
    }
    if (Boolean.getBoolean(STAYS)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> new CompletableFuture<>().join()));
      System.err.println("no license");
      new CompletableFuture<>().join();
    }
    System.err.println("bye");
    System.exit(3);
  }

  private static void answerWhenExists(Path file) throws IOException {
    HeartbeatSocket.Sender heartbeat = HeartbeatSocket.sender(System.getenv());
    ParentWatch.listen(
        System.in,
        new ParentWatch.Listener() {
          @Override
          public void onHeartbeatRequest() {
            if (Files.exists(file)) {
              heartbeat.send();
            }
          }

          @Override
          public void onEnd() {}

          @Override
          public void onAssigned(Map<String, String> variables) {}
        });
  }
}
