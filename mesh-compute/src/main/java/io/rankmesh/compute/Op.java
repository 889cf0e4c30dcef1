package io.rankmesh.compute;

/**
 * A predefined reduction, applied element by element. Integers overflow as in Java. The
 * floating-point {@code MIN} and {@code MAX} are those of {@link Math}, and so propagate NaN.
 */
public enum Op {
  /** The sum of numbers: {@code MPI_SUM}. */
  SUM,
  /** The product of numbers: {@code MPI_PROD}. */
  PROD,
  /** The minimum of numbers: {@code MPI_MIN}. */
  MIN,
  /** The maximum of numbers: {@code MPI_MAX}. */
  MAX,
  /** Logical for booleans and bitwise for integers: {@code MPI_LAND} and {@code MPI_BAND}. */
  AND,
  /** Logical for booleans and bitwise for integers: {@code MPI_LOR} and {@code MPI_BOR}. */
  OR,
  /** Logical for booleans and bitwise for integers: {@code MPI_LXOR} and {@code MPI_BXOR}. */
  XOR;

  boolean isLogical() {
    return this == AND || this == OR || this == XOR;
  }

  long apply(long left, long right) {
    return switch (this) {
      case SUM -> left + right;
      case PROD -> left * right;
      case MIN -> Math.min(left, right);
      case MAX -> Math.max(left, right);
      case AND -> left & right;
      case OR -> left | right;
      case XOR -> left ^ right;
    };
  }

  double apply(double left, double right) {
    return switch (this) {
      case SUM -> left + right;
      case PROD -> left * right;
      case MIN -> Math.min(left, right);
      case MAX -> Math.max(left, right);
      case AND, OR, XOR -> throw new IllegalArgumentException(this + " needs integers or booleans");
    };
  }
}
