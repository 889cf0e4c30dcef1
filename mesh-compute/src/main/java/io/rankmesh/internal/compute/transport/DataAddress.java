package io.rankmesh.internal.compute.transport;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Where a node accepts direct connections.
 *
 * @param token identifies the listener, so that no later process at the same port gets its data
 */
record DataAddress(UUID token, String host, int port) {
  static final int TOKEN_BYTES = 2 * Long.BYTES;

  static DataAddress parse(String text) {
    int at = text.indexOf('@');
    int colon = text.lastIndexOf(':');
    return new DataAddress(
        UUID.fromString(text.substring(0, at)),
        text.substring(at + 1, colon),
        Integer.parseInt(text.substring(colon + 1)));
  }

  /** Returns {@code token@host:port}, which {@link #parse} reads. */
  String text() {
    return token + "@" + this;
  }

  ByteBuffer tokenBytes() {
    return ByteBuffer.allocate(TOKEN_BYTES)
        .putLong(token.getMostSignificantBits())
        .putLong(token.getLeastSignificantBits())
        .flip();
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
