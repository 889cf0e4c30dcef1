package io.rankmesh.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * A port that the operating system assigns to no other program. A test can listen on it several
 * times, and in between it refuses connections.
 */
public final class ReservedPort implements AutoCloseable {
  private final Socket bound = new Socket();

  public ReservedPort() {
    try {
      bound.setReuseAddress(true);
      bound.bind(new InetSocketAddress(0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public int number() {
    return bound.getLocalPort();
  }

  @Override
  public void close() {
    try {
      bound.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
