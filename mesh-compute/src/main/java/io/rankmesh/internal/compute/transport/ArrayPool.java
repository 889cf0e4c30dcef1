package io.rankmesh.internal.compute.transport;

import io.rankmesh.internal.compute.graph.Primitive;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Recycles the arrays in which the segments of large collectives travel. An array that is never
 * released is simply garbage. Thread-safe.
 */
public final class ArrayPool {
  /** The size of the longest pooled array. G1 may allocate longer ones as humongous objects. */
  public static final int MAX_BYTES = 508 << 10;

  /** The size of the shortest pooled array. Shorter arrays are cheap to allocate. */
  private static final int MIN_BYTES = 128 << 10;

  /**
   * The most arrays that the pool holds. Together they take at most 32 MiB, and at most a sixteenth
   * of the heap.
   */
  private static final long CAPACITY =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16) / MAX_BYTES;

  /**
   * The free arrays. The most recently used comes first, because it is probably still in the
   * processor's cache.
   */
  private static final Deque<Free> FREE = new ArrayDeque<>();

  private record Free(Primitive type, Object array) {}

  private ArrayPool() {}

  /** Returns an array with arbitrary content. */
  public static Object acquire(Primitive type, int length) {
    if (isPooled(type, length)) {
      synchronized (FREE) {
        for (Iterator<Free> all = FREE.iterator(); all.hasNext(); ) {
          Free next = all.next();
          if (next.type() == type && Array.getLength(next.array()) == length) {
            all.remove();
            return next.array();
          }
        }
      }
    }
    return type.newArray(length);
  }

  /** Returns a byte array with arbitrary content. */
  public static byte[] acquire(int length) {
    return isPooled(Primitive.BYTE, length)
        ? (byte[]) acquire(Primitive.BYTE, length)
        : new byte[length];
  }

  /** Returns an array to the pool. Nothing may read or write it afterwards. */
  public static void release(Primitive type, Object array) {
    if (isPooled(type, Array.getLength(array))) {
      synchronized (FREE) {
        FREE.addFirst(new Free(type, array));
        if (FREE.size() > CAPACITY) {
          FREE.removeLast();
        }
      }
    }
  }

  private static boolean isPooled(Primitive type, long length) {
    return length * type.bytes() >= MIN_BYTES && length * type.bytes() <= MAX_BYTES;
  }
}
