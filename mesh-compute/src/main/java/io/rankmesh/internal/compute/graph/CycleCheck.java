package io.rankmesh.internal.compute.graph;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a record or an {@link Optional} that is reached again while its content is written.
 * Deserialization creates such an object after its content, so the back reference would silently
 * become null or a proxy.
 *
 * <p>The JDK does not call {@code replaceObject} for a back reference. So this stream walks the
 * graph a second time, and visits a record's components before the JDK marks the record as written.
 */
final class CycleCheck extends ObjectOutputStream {
  private final Set<Object> unfinished = Collections.newSetFromMap(new IdentityHashMap<>());

  private CycleCheck() throws IOException {
    super(OutputStream.nullOutputStream());
    enableReplaceObject(true);
  }

  /**
   * Throws NotSerializableException if a record or Optional is reachable from its own content.
   *
   * @param objects the objects of a graph, in the order in which they were serialized
   */
  static void run(List<Object> objects) throws IOException {
    if (objects.stream().anyMatch(CycleCheck::isCreatedLast)) {
      try (CycleCheck check = new CycleCheck()) {
        for (Object object : objects) {
          check.writeObject(object);
        }
      }
    }
  }

  private static boolean isCreatedLast(Object value) {
    return value instanceof Optional || SerializedRecord.isOpen(value.getClass());
  }

  @Override
  protected @Nullable Object replaceObject(Object original) throws IOException {
    Object value = Views.copyIfView(original);
    if (!isCreatedLast(value)) {
      boolean isLeaf = value instanceof String || Primitive.ofArray(value).isPresent();
      return value instanceof Serializable && !isLeaf ? value : null;
    }
    if (!unfinished.add(value)) {
      throw new NotSerializableException(
          value.getClass().getName()
              + ", because it is reachable from its own content; break the cycle, or use an"
              + " ordinary class that implements java.io.Serializable");
    }
    for (Object part :
        value instanceof Optional<?> optional
            ? optional.stream().toArray()
            : SerializedRecord.valuesOf(value)) {
      writeObject(part);
    }
    unfinished.remove(value);
    return null;
  }
}
