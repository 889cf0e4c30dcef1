package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.graph.GraphCodec;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The value of a static field at a call. It is serialized when it is first needed, because the
 * ranks in the driver's JVM, and those that compute the same table themselves, never ask for it.
 */
final class OfferedStatic {
  private static final Logger LOG = LoggerFactory.getLogger(OfferedStatic.class);

  private final String key;
  private final @Nullable Object value;
  private final BooleanSupplier isUnchanged;
  private final GraphCodec codec;
  private byte @Nullable [] bytes;

  /**
   * @param key the {@link StaticValues.Entry#key}
   * @param isUnchanged whether the object still has the value that the ranks must see
   */
  OfferedStatic(String key, @Nullable Object value, BooleanSupplier isUnchanged, GraphCodec codec) {
    this.key = key;
    this.value = value;
    this.isUnchanged = isUnchanged;
    this.codec = codec;
  }

  @SuppressWarnings("ReferenceEquality") // an equal object may be modified later
  boolean has(String otherKey, @Nullable Object otherValue) {
    return key.equals(otherKey) && value == otherValue;
  }

  /** Returns the serialized, optional value; empty if it has changed, or can't be serialized. */
  synchronized Optional<byte[]> bytes() {
    if (bytes == null) {
      try {
        byte[] written = codec.serialize(Optional.ofNullable(value));
        bytes = isUnchanged.getAsBoolean() ? written : null;
      } catch (RuntimeException e) {
        LOG.debug("the static field {} can't be sent", key, e);
      }
    }
    return Optional.ofNullable(bytes);
  }
}
