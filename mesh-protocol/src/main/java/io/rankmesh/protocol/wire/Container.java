package io.rankmesh.protocol.wire;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A standard type that only holds other values: a collection, a map, an option or a tuple. It is
 * taken apart and rebuilt by these functions, so a peer never chooses a constructor.
 *
 * @param type the name on the wire. Subclasses without an entry of their own arrive as this type.
 * @param arity number of type parameters. Element i has the type of parameter {@code i % arity}, so
 *     the keys and values of a map alternate.
 * @param split returns the elements; throws IllegalArgumentException if that would lose something
 * @param build creates an instance from the elements, and may keep the list
 */
record Container(
    Class<?> type,
    int arity,
    Function<Object, Object[]> split,
    Function<List<Object>, Object> build) {

  /** Returns the most specific container for a class whose instances have the declared type. */
  static Optional<Container> find(Class<?> type, Class<?> declared) {
    return candidates(type.getName())
        .filter(each -> each.type.isAssignableFrom(type) && declared.isAssignableFrom(each.type))
        .findFirst();
  }

  static boolean isContainer(Class<?> type) {
    return find(type, Object.class).isPresent();
  }

  static Optional<Container> named(String name) {
    return candidates(name).filter(each -> each.type.getName().equals(name)).findFirst();
  }

  /** Only programs that send Scala's types load them. */
  private static Stream<Container> candidates(String name) {
    return name.startsWith("scala.") ? ScalaContainers.ALL.stream() : JavaContainers.ALL.stream();
  }

  static IllegalArgumentException customOrder(Object sorted) {
    return new IllegalArgumentException(
        "the comparator of a %s can't be sent; copy the elements to a list or a linked map"
            .formatted(sorted.getClass().getName()));
  }
}
