package io.rankmesh.compute;

import java.lang.reflect.Array;

/** The data of a reduction with an {@link Op}. A scalar is held in an array of one element. */
record Operand(Primitive type, Object array, boolean isScalar) {
  /** Throws IllegalArgumentException if the operation does not apply to the data. */
  static Operand of(Object data, Op op) {
    Operand operand =
        Primitive.ofArray(data)
            .map(type -> new Operand(type, data, false))
            .or(() -> Primitive.ofBox(data).map(type -> scalar(type, data)))
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "%s needs a primitive array, a number or a boolean, not a %s; pass a BinaryOperator for other values"
                            .formatted(op, data.getClass().getTypeName())));
    if (!operand.type.supports(op)) {
      throw new IllegalArgumentException(op + " does not apply to the type " + operand.type);
    }
    return operand;
  }

  static Operand ofArray(Object array, Op op) {
    Operand operand = of(array, op);
    if (operand.isScalar) {
      throw new IllegalArgumentException("needs a primitive array, not a single " + operand.type);
    }
    return operand;
  }

  private static Operand scalar(Primitive type, Object value) {
    Object array = type.newArray(1);
    Array.set(array, 0, value);
    return new Operand(type, array, true);
  }

  int length() {
    return Array.getLength(array);
  }

  Operand copy() {
    return new Operand(type, Blocks.copy(array, 0, length()), isScalar);
  }

  Object result() {
    return isScalar ? Array.get(array, 0) : array;
  }

  @Override
  public String toString() {
    return isScalar ? type.toString() : Collective.describe(array);
  }
}
