package io.rankmesh.it.program;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for programs whose address must be known before they start, or that are restarted at their
 * address. All other programs use port 0.
 */
public final class Ports {
  /** Neither the kernel nor the mesh selects a port of this range. */
  private static final int FIRST = 12_000;

  private static final int END = 20_000;

  private static final List<ServerSocket> LOCKS = new ArrayList<>();

  private Ports() {}

  /**
   * Returns a free port that no other test or build gets while this JVM runs. A socket on the next
   * port is the lock.
   */
  public static synchronized int reserve() {
    for (int port = FIRST; port < END; port += 2) {
      if (tryReserve(port)) {
        return port;
      }
    }
    throw new AssertionError("no free port in " + FIRST + ".." + END);
  }

  private static boolean tryReserve(int port) {
    try {
      LOCKS.add(new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress()));
      new ServerSocket(port).close();
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }
}
