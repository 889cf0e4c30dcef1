package io.rankmesh.internal.compute.collective;

import io.rankmesh.compute.Blocks;
import io.rankmesh.compute.Op;
import io.rankmesh.internal.compute.graph.Primitive;
import java.lang.reflect.Array;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data of a reduction with an {@link Op}.
 *
 * @param array its elements; a copy, unless the data is a primitive array
 * @param data a primitive array, a matrix of any dimension, or a scalar
 */
record Operand(Primitive type, Object array, Object data) {
  /**
   * Wraps the data of a reduction. Throws IllegalArgumentException if the operation does not apply
   * to the data.
   */
  static Operand of(Object data, Op op) {
    Operand operand =
        Primitive.ofArray(data)
            .map(type -> new Operand(type, data, data))
            .or(() -> Primitive.ofBox(data).map(type -> scalar(type, data)))
            .or(() -> matrix(data))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "%s needs a primitive array, a matrix, a number or a boolean, not a %s; pass a BinaryOperator for other values"
                        .formatted(op, data.getClass().getTypeName())));
    if (!operand.type.supports(op)) {
      throw new IllegalArgumentException(op + " does not apply to the type " + operand.type);
    }
    return operand;
  }

  private static Optional<Operand> matrix(Object data) {
    Class<?> element = data.getClass();
    while (element.isArray()) {
      element = element.getComponentType();
    }
    if (!element.isPrimitive()) {
      return Optional.empty();
    }
    Object empty = Array.newInstance(element, 0);
    Object flat = Blocks.concat(Stream.concat(Stream.of(empty), rows(data)).toList());
    return Primitive.ofArray(flat).map(type -> new Operand(type, flat, data));
  }

  private static Stream<Object> rows(Object data) {
    if (data == null) {
      throw new IllegalArgumentException("a row of the matrix is null");
    }
    return data instanceof Object[] parts
        ? Stream.of(parts).flatMap(Operand::rows)
        : Stream.of(data);
  }

  @SuppressWarnings("ReferenceEquality") // identity tells whether the array was copied
  static Operand ofArray(Object array, Op op) {
    Operand operand = of(array, op);
    if (operand.array != array) {
      throw new IllegalArgumentException("needs a primitive array, not a " + operand);
    }
    return operand;
  }

  private static Operand scalar(Primitive type, Object value) {
    Object array = type.newArray(1);
    Array.set(array, 0, value);
    return new Operand(type, array, value);
  }

  int length() {
    return Array.getLength(array);
  }

  /**
   * Returns an operand with a copy of the elements, so that reducing it leaves the user's data
   * unchanged. Do not call {@link #result} on it.
   */
  Operand copy() {
    return new Operand(type, Ranges.copy(array, 0, length()), data);
  }

  /** Returns the reduced data. A matrix is updated in place. */
  Object result() {
    if (data instanceof Object[]) {
      int at = 0;
      for (Object row : rows(data).toList()) {
        System.arraycopy(array, at, row, 0, Array.getLength(row));
        at += Array.getLength(row);
      }
    }
    return data.getClass().isArray() ? data : Array.get(array, 0);
  }

  @Override
  public String toString() {
    return data.getClass().isArray() ? type + dimensions(data) : type.toString();
  }

  /**
   * Returns the dimensions of an array, such as {@code [3][4]}. Rows of different lengths appear as
   * a hash of those lengths.
   */
  private static String dimensions(Object data) {
    String outer = "[" + Array.getLength(data) + "]";
    if (!(data instanceof Object[] parts)) {
      return outer;
    }
    List<String> inner = Stream.of(parts).map(Operand::dimensions).toList();
    return outer
        + (inner.stream().distinct().count() > 1
            ? "[jagged %08x]".formatted(inner.hashCode())
            : inner.stream().findFirst().orElse(""));
  }
}
