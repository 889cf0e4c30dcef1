package io.rankmesh.protocol.routing;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A serialized user value. The serializer that wrote it must be in Akka's registry to read it. The
 * arrays are not copied, so never modify them.
 *
 * @param serializerId identifier of the serializer
 * @param manifest type information for the serializer; may be empty
 * @param bytes the serialized value, without its attachments
 * @param attachments large parts of the value, to which {@code bytes} refers by index. They are
 *     passed on without copying, like the out-of-band buffers of Python's pickle (PEP 574).
 */
@JsonTypeName("payload")
public record Payload(int serializerId, String manifest, byte[] bytes, List<byte[]> attachments) {
  public Payload {
    requireNonNull(manifest, "the serializer's manifest is null");
    attachments = List.copyOf(attachments);
  }

  /** Creates a payload without attachments. */
  public Payload(int serializerId, String manifest, byte[] bytes) {
    this(serializerId, manifest, bytes, List.of());
  }

  /** Returns the number of bytes, including the attachments. */
  public long size() {
    long size = bytes.length;
    for (byte[] attachment : attachments) {
      size += attachment.length;
    }
    return size;
  }

  /** Returns an equal payload that uses the attachments of another one wherever they are equal. */
  public Payload sharingAttachmentsWith(Payload other) {
    List<byte[]> shared = new ArrayList<>(attachments);
    for (int i = 0; i < Math.min(shared.size(), other.attachments.size()); i++) {
      if (Arrays.equals(shared.get(i), other.attachments.get(i))) {
        shared.set(i, other.attachments.get(i));
      }
    }
    return new Payload(serializerId, manifest, bytes, shared);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Payload payload
        && serializerId == payload.serializerId
        && manifest.equals(payload.manifest)
        && Arrays.equals(bytes, payload.bytes)
        && Arrays.deepEquals(attachments.toArray(), payload.attachments.toArray());
  }

  @Override
  public int hashCode() {
    return 31 * manifest.hashCode() + Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return manifest + " (" + size() + " bytes)";
  }
}
