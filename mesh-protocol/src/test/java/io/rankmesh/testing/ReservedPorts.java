package io.rankmesh.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** TCP ports that the kernel assigns to no other socket while this JVM runs. */
public final class ReservedPorts {
  private static final Queue<Socket> HELD = new ConcurrentLinkedQueue<>();

  private ReservedPorts() {}

  /**
   * Reserves a port. The socket that holds it does not listen, so a server can bind the port, also
   * repeatedly. Without a server, connections are refused. Only Linux behaves like that, so other
   * systems get a port that is merely free.
   */
  public static int next() {
    try {
      Socket socket = new Socket();
      socket.setReuseAddress(true);
      socket.bind(null);
      if (System.getProperty("os.name").equals("Linux")) {
        HELD.add(socket);
      } else {
        socket.close();
      }
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
