package io.rankmesh.internal.os;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free TCP ports below the kernel's ephemeral port range, so that no other process gets a
 * port before its user opens it.
 */
public final class FreePort {
  private static final int FIRST = 20_000;
  private static final int END = 32_000;

  private FreePort() {}

  /** Returns a port that no process uses. */
  public static int find() {
    int port = ThreadLocalRandom.current().nextInt(FIRST, END);
    return isFree(port) ? port : find();
  }

  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }
}
