package io.rankmesh.internal.os;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.Optional;

/**
 * Keeps all other processes of the mesh on this machine from choosing a TCP port, until its user
 * has opened it.
 *
 * <p>The lock is a UDP socket with the same port number. It works across users, and the kernel
 * releases it when its process exits.
 */
public final class PortReservation implements AutoCloseable {
  /**
   * The address to which the lock's UDP socket binds: a multicast group that is never joined, so
   * that the port remains free for real UDP sockets. Loopback on Windows, which binds only to local
   * addresses.
   */
  private static final String LOCK_ADDRESS = Platform.IS_WINDOWS ? "127.0.0.1" : "239.255.82.77";

  private final int port;
  private final DatagramChannel lock;

  private PortReservation(int port, DatagramChannel lock) {
    this.port = port;
    this.lock = lock;
  }

  /** Reserves a port; empty if it is in use or reserved. */
  public static Optional<PortReservation> of(int port) {
    PortReservation reservation = new PortReservation(port, open());
    if (reservation.acquire() && isFree(port)) {
      return Optional.of(reservation);
    }
    reservation.close();
    return Optional.empty();
  }

  public int port() {
    return port;
  }

  /** Returns whether a process can listen at this port. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      // With SO_REUSEADDR, macOS would bind even if another process listens at a specific address.
      socket.setReuseAddress(Platform.IS_LINUX);
      socket.bind(new InetSocketAddress(port));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  private static DatagramChannel open() {
    try {
      return DatagramChannel.open(StandardProtocolFamily.INET);
    } catch (IOException e) {
      throw new UncheckedIOException("can't open a socket to reserve a port", e);
    }
  }

  private boolean acquire() {
    try {
      lock.bind(new InetSocketAddress(LOCK_ADDRESS, port));
      return true;
    } catch (IOException reserved) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
