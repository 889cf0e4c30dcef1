package io.rankmesh.chaos.workload;

import io.rankmesh.actor.MeshSerializable;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/** Random bytes with their checksum, so that a receiver can detect damage. */
public record Blob(byte[] bytes, long checksum) implements MeshSerializable {
  /** Returns a blob with new content. */
  public static Blob random(int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    new SplittableRandom().nextBytes(bytes);
    return of(bytes);
  }

  public static Blob of(byte[] bytes) {
    return new Blob(bytes, checksumOf(bytes));
  }

  public boolean matchesChecksum() {
    return checksumOf(bytes) == checksum;
  }

  private static long checksumOf(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return crc.getValue();
  }
}
