package io.rankmesh.internal.compute.graph;

import io.rankmesh.compute.Op;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.Predicate;

/** The element type of a primitive array. Packs, unpacks and combines ranges of such arrays. */
public enum Primitive {
  BOOLEAN(boolean.class, Boolean.class, 1),
  BYTE(byte.class, Byte.class, Byte.BYTES),
  CHAR(char.class, Character.class, Character.BYTES),
  SHORT(short.class, Short.class, Short.BYTES),
  INT(int.class, Integer.class, Integer.BYTES),
  LONG(long.class, Long.class, Long.BYTES),
  FLOAT(float.class, Float.class, Float.BYTES),
  DOUBLE(double.class, Double.class, Double.BYTES);

  private static final Primitive[] ALL = values();

  /**
   * Floating-point sums of at least this length use a separate loop. The JIT compiler does not
   * vectorize a loop that it has profiled on single elements.
   */
  private static final int LONG_LOOP = 256;

  private final Class<?> type;
  private final Class<?> box;
  private final int bytes;

  Primitive(Class<?> type, Class<?> box, int bytes) {
    this.type = type;
    this.box = box;
    this.bytes = bytes;
  }

  public static Primitive ofOrdinal(int ordinal) {
    return ALL[ordinal];
  }

  /** Returns the element type, if the value is a primitive array. */
  public static Optional<Primitive> ofArray(Object value) {
    Class<?> element = value.getClass().getComponentType();
    return find(primitive -> primitive.type == element);
  }

  /** Returns the type, if the value is a boxed primitive. */
  public static Optional<Primitive> ofBox(Object value) {
    return find(primitive -> primitive.box == value.getClass());
  }

  private static Optional<Primitive> find(Predicate<Primitive> matches) {
    for (Primitive primitive : ALL) {
      if (matches.test(primitive)) {
        return Optional.of(primitive);
      }
    }
    return Optional.empty();
  }

  public int bytes() {
    return bytes;
  }

  public Object newArray(int length) {
    return Array.newInstance(type, length);
  }

  public boolean supports(Op op) {
    return switch (this) {
      case BOOLEAN -> isLogical(op);
      case FLOAT, DOUBLE -> !isLogical(op);
      default -> true;
    };
  }

  /** Writes {@code count} elements, and advances the buffer. */
  public void pack(Object array, int from, int count, ByteBuffer out) {
    ByteBuffer view = view(out, count);
    switch (this) {
      case BOOLEAN -> {
        for (int i = 0; i < count; i++) {
          view.put((byte) (((boolean[]) array)[from + i] ? 1 : 0));
        }
      }
      case BYTE -> view.put((byte[]) array, from, count);
      case CHAR -> view.asCharBuffer().put((char[]) array, from, count);
      case SHORT -> view.asShortBuffer().put((short[]) array, from, count);
      case INT -> view.asIntBuffer().put((int[]) array, from, count);
      case LONG -> view.asLongBuffer().put((long[]) array, from, count);
      case FLOAT -> view.asFloatBuffer().put((float[]) array, from, count);
      case DOUBLE -> view.asDoubleBuffer().put((double[]) array, from, count);
    }
  }

  /** Reads {@code count} elements, and advances the buffer. */
  public void unpack(ByteBuffer in, Object array, int from, int count) {
    ByteBuffer view = view(in, count);
    switch (this) {
      case BOOLEAN -> {
        for (int i = 0; i < count; i++) {
          ((boolean[]) array)[from + i] = view.get() != 0;
        }
      }
      case BYTE -> view.get((byte[]) array, from, count);
      case CHAR -> view.asCharBuffer().get((char[]) array, from, count);
      case SHORT -> view.asShortBuffer().get((short[]) array, from, count);
      case INT -> view.asIntBuffer().get((int[]) array, from, count);
      case LONG -> view.asLongBuffer().get((long[]) array, from, count);
      case FLOAT -> view.asFloatBuffer().get((float[]) array, from, count);
      case DOUBLE -> view.asDoubleBuffer().get((double[]) array, from, count);
    }
  }

  /**
   * Returns a view of the next {@code count} elements, and advances the buffer. The view is
   * little-endian like common processors, so packing is a plain copy.
   */
  private ByteBuffer view(ByteBuffer buffer, int count) {
    ByteBuffer view = buffer.slice(buffer.position(), count * bytes);
    buffer.position(buffer.position() + count * bytes);
    return view.order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Sets {@code left[i] = op(left[i], right[i])} for i below {@code count}. Takes no offsets,
   * because they would keep the JIT compiler from vectorizing the loops.
   */
  public void combine(Op op, Object left, Object right, int count) {
    switch (this) {
      case BOOLEAN -> combine(op, (boolean[]) left, (boolean[]) right, count);
      case BYTE -> combine(op, (byte[]) left, (byte[]) right, count);
      case CHAR -> combine(op, (char[]) left, (char[]) right, count);
      case SHORT -> combine(op, (short[]) left, (short[]) right, count);
      case INT -> combine(op, (int[]) left, (int[]) right, count);
      case LONG -> combine(op, (long[]) left, (long[]) right, count);
      case FLOAT -> combine(op, (float[]) left, (float[]) right, count);
      case DOUBLE -> combine(op, (double[]) left, (double[]) right, count);
    }
  }

  private static void combine(Op op, boolean[] left, boolean[] right, int count) {
    for (int i = 0; i < count; i++) {
      left[i] = apply(op, left[i] ? 1 : 0, right[i] ? 1 : 0) != 0;
    }
  }

  private static void combine(Op op, byte[] left, byte[] right, int count) {
    for (int i = 0; i < count; i++) {
      left[i] = (byte) apply(op, left[i], right[i]);
    }
  }

  private static void combine(Op op, char[] left, char[] right, int count) {
    for (int i = 0; i < count; i++) {
      left[i] = (char) apply(op, left[i], right[i]);
    }
  }

  private static void combine(Op op, short[] left, short[] right, int count) {
    for (int i = 0; i < count; i++) {
      left[i] = (short) apply(op, left[i], right[i]);
    }
  }

  private static void combine(Op op, int[] left, int[] right, int count) {
    for (int i = 0; i < count; i++) {
      left[i] = (int) apply(op, left[i], right[i]);
    }
  }

  private static void combine(Op op, long[] left, long[] right, int count) {
    for (int i = 0; i < count; i++) {
      left[i] = apply(op, left[i], right[i]);
    }
  }

  /**
   * Combines floats element by element. Computing in double and rounding gives the same result as
   * float arithmetic.
   */
  private static void combine(Op op, float[] left, float[] right, int count) {
    if (op == Op.SUM && count >= LONG_LOOP) {
      for (int i = 0; i < count; i++) {
        left[i] += right[i];
      }
    } else {
      for (int i = 0; i < count; i++) {
        left[i] = (float) apply(op, left[i], right[i]);
      }
    }
  }

  private static void combine(Op op, double[] left, double[] right, int count) {
    if (op == Op.SUM && count >= LONG_LOOP) {
      for (int i = 0; i < count; i++) {
        left[i] += right[i];
      }
    } else {
      for (int i = 0; i < count; i++) {
        left[i] = apply(op, left[i], right[i]);
      }
    }
  }

  private static boolean isLogical(Op op) {
    return op == Op.AND || op == Op.OR || op == Op.XOR;
  }

  private static long apply(Op op, long left, long right) {
    return switch (op) {
      case SUM -> left + right;
      case PROD -> left * right;
      case MIN -> Math.min(left, right);
      case MAX -> Math.max(left, right);
      case AND -> left & right;
      case OR -> left | right;
      case XOR -> left ^ right;
    };
  }

  private static double apply(Op op, double left, double right) {
    return switch (op) {
      case SUM -> left + right;
      case PROD -> left * right;
      case MIN -> Math.min(left, right);
      case MAX -> Math.max(left, right);
      case AND, OR, XOR -> throw new IllegalArgumentException(op + " needs integers or booleans");
    };
  }

  @Override
  public String toString() {
    return type.getName();
  }
}
