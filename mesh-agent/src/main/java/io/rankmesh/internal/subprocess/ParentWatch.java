package io.rankmesh.internal.subprocess;

import java.io.IOException;
import java.io.InputStream;

/** Runs in a child and detects the exit of the host that started it, whatever the cause. */
public final class ParentWatch {
  private ParentWatch() {}

  /**
   * Runs {@code onParentGone} once, on a daemon thread, at the end of {@code stdin} or if {@code
   * stdin} cannot be read. Ignores all input.
   *
   * @param stdin the child's standard input; no other code may read it
   */
  public static void whenParentExits(InputStream stdin, Runnable onParentGone) {
    listen(stdin, () -> {}, onParentGone);
  }

  /** Like {@link #whenParentExits}, but each byte of the input requests a heartbeat. */
  public static void listen(InputStream stdin, Runnable onHeartbeatRequest, Runnable onParentGone) {
    Thread thread =
        new Thread(
            () -> {
              try {
                while (stdin.read() >= 0) {
                  onHeartbeatRequest.run();
                }
              } catch (IOException e) {
                // A read error is treated as EOF.
              }
              onParentGone.run();
            },
            "parent-watch");
    thread.setDaemon(true);
    thread.start();
  }
}
