package io.rankmesh.internal.wire;

import io.rankmesh.protocol.routing.Payload;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Collects the bytes and attachments of one payload. Beyond the limit, it only counts them, so that
 * the size of a refused value is known without the memory for a copy.
 */
final class PayloadOutput extends OutputStream {
  private final long limit;
  private final boolean takesAttachments;
  private final List<byte[]> chunks = new ArrayList<>(1);
  private final List<byte[]> attachments = new ArrayList<>(0);
  private long size;

  private PayloadOutput(long limit, boolean takesAttachments) {
    this.limit = limit;
    this.takesAttachments = takesAttachments;
  }

  static PayloadOutput withAttachments(long limit) {
    return new PayloadOutput(limit, true);
  }

  static PayloadOutput inline() {
    return new PayloadOutput(Long.MAX_VALUE, false);
  }

  boolean takesAttachments() {
    return takesAttachments;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] buffer, int offset, int length) {
    size += length;
    if (size <= limit) {
      chunks.add(Arrays.copyOfRange(buffer, offset, offset + length));
    }
  }

  /** Adds an attachment of the given length, and returns its index. */
  int attach(long length, Supplier<byte[]> attachment) {
    int index = attachments.size();
    size += length;
    if (size <= limit) {
      attachments.add(attachment.get());
    }
    return index;
  }

  /** Returns the number of bytes that were written or attached. */
  long size() {
    return size;
  }

  /** Returns the bytes that were written. Complete only if the size is within the limit. */
  byte[] bytes() {
    if (chunks.size() == 1) {
      return chunks.get(0);
    }
    long length = chunks.stream().mapToLong(chunk -> chunk.length).sum();
    ByteBuffer joined = ByteBuffer.allocate(Math.toIntExact(length));
    chunks.forEach(joined::put);
    return joined.array();
  }

  /** Returns the result, or empty if it exceeds the limit. */
  Optional<Payload> payload(String manifest) {
    return size > limit
        ? Optional.empty()
        : Optional.of(new Payload(MeshSerializer.ID, manifest, bytes(), attachments));
  }
}
