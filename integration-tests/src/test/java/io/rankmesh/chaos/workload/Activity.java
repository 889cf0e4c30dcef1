package io.rankmesh.chaos.workload;

import java.util.Optional;

/** What the client does again and again, on a thread of its own, while instances send messages. */
interface Activity {
  /** Does it once. Blocks, and throws if a fault interferes. */
  void round() throws Exception;

  /** Ends the activity. Is repeated until it does not throw. */
  default void finish() throws Exception {}

  /** Returns why the mesh is not at rest. Thread-safe. */
  default Optional<String> unrest() {
    return Optional.empty();
  }

  /** Starts the thread, which ends when the activity has finished. */
  default Thread start() {
    Thread thread = new Thread(this::repeat, getClass().getSimpleName());
    thread.start();
    return thread;
  }

  private void repeat() {
    while (true) {
      try {
        Thread.sleep(1000);
        if (!Phase.now().isSending()) {
          finish();
          return;
        }
        round();
      } catch (Exception e) {
        System.out.println(getClass().getSimpleName() + ": " + e);
      }
    }
  }
}
