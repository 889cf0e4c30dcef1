package io.rankmesh.protocol.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Splits content that exceeds the size limit of one message. */
public final class MessageSplitter {
  private MessageSplitter() {}

  /**
   * Splits a list into parts, in order.
   *
   * @param limit maximum total size of a part; a larger element is a part of its own
   */
  public static <T> List<List<T>> split(List<T> all, long limit, ToLongFunction<? super T> size) {
    List<List<T>> parts = new ArrayList<>();
    List<T> part = List.of();
    long total = 0;
    for (T element : all) {
      long next = size.applyAsLong(element);
      if (part.isEmpty() || total + next > limit) {
        part = new ArrayList<>();
        parts.add(part);
        total = 0;
      }
      part.add(element);
      total += next;
    }
    return parts;
  }
}
