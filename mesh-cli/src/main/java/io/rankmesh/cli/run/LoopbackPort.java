package io.rankmesh.cli.run;

import io.rankmesh.MeshException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A free TCP port of the loopback address that no other {@code mesh run} takes. The UDP port with
 * the same number serves as the lock, because the TCP port must stay free until the node binds it.
 */
final class LoopbackPort implements AutoCloseable {
  /** Ports below the range that the kernel assigns to outgoing connections. */
  private static final int FIRST = 20_000;

  private static final int END = 32_000;
  private static final int ATTEMPTS = 1000;

  private final DatagramSocket lock;
  private final int number;

  private LoopbackPort(DatagramSocket lock) {
    this.lock = lock;
    this.number = lock.getLocalPort();
  }

  /** Reserves this port if it is available and not 0, otherwise another one. */
  static LoopbackPort preferring(int port) {
    return IntStream.concat(IntStream.of(port), ThreadLocalRandom.current().ints(FIRST, END))
        .filter(candidate -> candidate != 0)
        .limit(ATTEMPTS)
        .mapToObj(LoopbackPort::tryToReserve)
        .flatMap(Optional::stream)
        .findFirst()
        .orElseThrow(
            () -> new MeshException("can't listen at 127.0.0.1; is the loopback interface up?"));
  }

  private static Optional<LoopbackPort> tryToReserve(int port) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try {
      DatagramSocket lock = new DatagramSocket(port, loopback);
      try {
        new ServerSocket(port, 1, loopback).close();
        return Optional.of(new LoopbackPort(lock));
      } catch (IOException e) {
        lock.close();
        throw e;
      }
    } catch (IOException inUse) {
      return Optional.empty();
    }
  }

  int number() {
    return number;
  }

  @Override
  public void close() {
    lock.close();
  }
}
