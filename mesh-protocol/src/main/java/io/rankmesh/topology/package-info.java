/**
 * Names of worlds, ranks and actors, shapes and slices of worlds, and values per rank. These are
 * plain values that do not depend on Akka.
 *
 * <pre>{@code
 * Shape shape = Shape.parse("host=2,gpu=4");
 * int rank = shape.rank(1, 2); // 6
 * Slice slice = Slice.all(shape).at("host", 1); // ranks 4 to 7
 * }</pre>
 */
package io.rankmesh.topology;
