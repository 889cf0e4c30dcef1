package io.rankmesh.internal.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.process.environment.ProcEnvironment;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs in a child and detects the exit of the host that started it, whatever the cause. */
public final class ParentWatch {
  private ParentWatch() {}

  /** Reads the standard input until EOF. */
  private interface Reader {
    void readToEnd(InputStream stdin) throws IOException;
  }

  /**
   * Runs {@code onParentGone} once, on a daemon thread, at the end of {@code stdin} or if {@code
   * stdin} cannot be read. Ignores all input.
   *
   * @param stdin the child's standard input; no other code may read it
   */
  public static void whenParentExits(InputStream stdin, Runnable onParentGone) {
    start(stdin, input -> input.transferTo(OutputStream.nullOutputStream()), onParentGone);
  }

  /** Receives what the host of a JVM proc sends to it. */
  public interface Listener {
    /** Called when the host has exited. */
    void onHostExited();

    /** Called when the host requests a heartbeat. */
    void onHeartbeatRequest();

    /**
     * Called when this spare JVM becomes a proc with these variables of {@link ProcEnvironment}.
     */
    void onAssigned(Map<String, String> variables);
  }

  /**
   * Listens to the host on a daemon thread. Each message begins with its length. An empty one
   * requests a heartbeat.
   */
  public static void listen(InputStream stdin, Listener listener) {
    start(
        stdin,
        input -> {
          DataInputStream messages = new DataInputStream(input);
          while (true) {
            int length = messages.readInt(); // fails at the end of the input
            if (length == 0) {
              listener.onHeartbeatRequest();
            } else {
              listener.onAssigned(variables(new String(messages.readNBytes(length), UTF_8)));
            }
          }
        },
        listener::onHostExited);
  }

  private static Map<String, String> variables(String text) {
    return text.lines()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(variable -> variable[0], variable -> variable[1]));
  }

  private static void start(InputStream stdin, Reader reader, Runnable onHostExited) {
    Thread thread =
        new Thread(
            () -> {
              try {
                reader.readToEnd(stdin);
              } catch (IOException e) {
                // EOF, or a read error, which is treated as EOF.
              }
              onHostExited.run();
            },
            "parent-watch");
    thread.setDaemon(true);
    thread.start();
  }
}
