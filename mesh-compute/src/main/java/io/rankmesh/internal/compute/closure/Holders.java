package io.rankmesh.internal.compute.closure;

import java.lang.reflect.Array;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives an array, collection or atomic in a final field the contents of the driver's. */
final class Holders {
  private Holders() {}

  /**
   * Returns empty for any other object. The copier throws if the object can't take the contents.
   */
  @SuppressWarnings("unchecked") // both are values of one field
  static Optional<Consumer<Object>> copierInto(@Nullable Object own) {
    Consumer<Object> copier =
        switch (own) {
          case null -> null;
          case Collection<?> it -> sent -> fill((Collection<Object>) it, (Collection<?>) sent);
          case Map<?, ?> it ->
              sent -> {
                it.clear();
                ((Map<Object, Object>) it).putAll((Map<?, ?>) sent);
              };
          case BitSet it ->
              sent -> {
                it.clear();
                it.or((BitSet) sent);
              };
          case AtomicBoolean it -> sent -> it.set(((AtomicBoolean) sent).get());
          case AtomicInteger it -> sent -> it.set(((AtomicInteger) sent).get());
          case AtomicLong it -> sent -> it.set(((AtomicLong) sent).get());
          case AtomicReference<?> it ->
              sent -> ((AtomicReference<Object>) it).set(((AtomicReference<?>) sent).get());
          default -> own.getClass().isArray() ? sent -> fillArray(own, sent) : null;
        };
    return Optional.ofNullable(copier);
  }

  private static void fill(Collection<Object> own, Collection<?> sent) {
    // A list from Arrays.asList can replace its elements, but can't be cleared.
    if (own instanceof List<Object> list
        && sent instanceof List<?> other
        && list.size() == other.size()) {
      var elements = other.iterator();
      list.replaceAll(_ -> elements.next());
    } else {
      own.clear();
      own.addAll(sent);
    }
  }

  private static void fillArray(Object own, Object sent) {
    if (Array.getLength(own) != Array.getLength(sent)) {
      throw new UnsupportedOperationException("the arrays differ in length");
    }
    System.arraycopy(sent, 0, own, 0, Array.getLength(own));
  }
}
