package io.rankmesh.internal.compute.collective;

import akka.serialization.JSerializer;
import java.util.Optional;

/** Passes the bytes of a {@link Packet} to the link and back. Copies only a shared body. */
final class PacketSerializer extends JSerializer {
  /** Part of the wire format. */
  private static final int ID = 7370623;

  @Override
  public int identifier() {
    return ID;
  }

  @Override
  public boolean includeManifest() {
    return false;
  }

  @Override
  public byte[] toBinary(Object packet) {
    return ((Packet) packet).serialize();
  }

  @Override
  public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
    return new Packet(bytes, Optional.empty());
  }
}
