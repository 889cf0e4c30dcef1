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
  /** AND, logical for booleans and bitwise for integers: {@code MPI_LAND} and {@code MPI_BAND}. */
  AND,
  /** OR, logical for booleans and bitwise for integers: {@code MPI_LOR} and {@code MPI_BOR}. */
  OR,
  /**
   * Exclusive OR, logical for booleans and bitwise for integers: {@code MPI_LXOR} and {@code
   * MPI_BXOR}.
   */
  XOR
}
