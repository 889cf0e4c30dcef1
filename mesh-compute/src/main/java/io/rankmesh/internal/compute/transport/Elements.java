package io.rankmesh.internal.compute.transport;

import io.rankmesh.internal.compute.graph.Primitive;
import java.lang.reflect.Array;

/**
 * A primitive array of up to {@link ArrayPool#MAX_BYTES} that travels behind the bytes of a frame.
 * It is copied straight into the connection and out of it, and not at all within a JVM.
 *
 * @param array nobody changes it while it is on its way
 * @param isOwned whether its sender has given it up, so that its last user may recycle it
 */
public record Elements(Primitive type, Object array, boolean isOwned) {
  public int count() {
    return Array.getLength(array);
  }

  public int bytes() {
    return count() * type.bytes();
  }

  /**
   * Gives the array back to the {@link ArrayPool} if {@code isOwned} is set. Do not use the array
   * afterwards.
   */
  public void release() {
    if (isOwned) {
      ArrayPool.release(type, array);
    }
  }
}
