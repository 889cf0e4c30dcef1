package io.rankmesh.protocol.wire;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scala.Option;
import scala.Product;
import scala.Some;
import scala.Tuple2;
import scala.collection.EvidenceIterableFactory;
import scala.collection.Iterable;
import scala.collection.IterableFactory;
import scala.collection.MapFactory;
import scala.collection.SortedIterableFactory;
import scala.collection.SortedMapFactory;
import scala.collection.SortedOps;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering;
import scala.math.Ordering$;
import scala.reflect.ClassTag;
import scala.util.Left;
import scala.util.Right;

/** The containers of Scala's standard library. */
final class ScalaContainers {
  private static final int LARGEST_TUPLE = 22;

  @SuppressWarnings("unchecked") // Elements that are not Comparable fail with ClassCastException.
  private static final Ordering<Object> NATURAL =
      Ordering$.MODULE$.comparatorToOrdering(
          (Comparator<Object>) (Comparator<?>) Comparator.naturalOrder());

  /** The orderings that agree with {@link #NATURAL}. */
  private static final Set<Object> NATURAL_ORDERINGS =
      Set.of(
          NATURAL,
          Ordering.Int$.MODULE$,
          Ordering.Long$.MODULE$,
          Ordering.DeprecatedDoubleOrdering$.MODULE$,
          Ordering.String$.MODULE$);

  /** Names in scala.collection. Subtypes come before their supertypes. */
  private static final List<String> COLLECTIONS =
      List.of(
          "immutable.List",
          "immutable.Vector",
          "immutable.ArraySeq",
          "immutable.Queue",
          "immutable.IndexedSeq",
          "immutable.Seq",
          "immutable.HashSet",
          "immutable.ListSet",
          "immutable.TreeSet",
          "immutable.SortedSet",
          "immutable.Set",
          "immutable.HashMap",
          "immutable.ListMap",
          "immutable.VectorMap",
          "immutable.TreeMap",
          "immutable.SortedMap",
          "immutable.Map",
          "immutable.Iterable",
          "mutable.ArrayBuffer",
          "mutable.ListBuffer",
          "mutable.Queue",
          "mutable.Stack",
          "mutable.ArrayDeque",
          "mutable.Buffer",
          "mutable.ArraySeq",
          "mutable.IndexedSeq",
          "mutable.Seq",
          "mutable.LinkedHashSet",
          "mutable.HashSet",
          "mutable.TreeSet",
          "mutable.SortedSet",
          "mutable.Set",
          "mutable.LinkedHashMap",
          "mutable.HashMap",
          "mutable.TreeMap",
          "mutable.SortedMap",
          "mutable.Map",
          "Seq",
          "Set",
          "Map",
          "Iterable");

  private static final List<Container> ALTERNATIVES =
      List.of(
          new Container(
              Option.class,
              1,
              ScalaContainers::splitProduct,
              elements -> elements.isEmpty() ? Option.empty() : new Some<>(elements.get(0))),
          new Container(
              Left.class,
              2,
              left -> new Object[] {((Left<?, ?>) left).value(), null},
              pair -> new Left<>(pair.get(0))),
          new Container(
              Right.class,
              2,
              right -> new Object[] {null, ((Right<?, ?>) right).value()},
              pair -> new Right<>(pair.get(1))));

  static final List<Container> ALL =
      Stream.of(
              COLLECTIONS.stream().map(name -> collection("scala.collection." + name)),
              ALTERNATIVES.stream(),
              IntStream.rangeClosed(1, LARGEST_TUPLE).mapToObj(ScalaContainers::tuple))
          .flatMap(Function.identity())
          .toList();

  private ScalaContainers() {}

  /** A collection is built by the factory that is its companion object. */
  @SuppressWarnings("unchecked") // The evidence of a sorted factory is an Ordering.
  private static Container collection(String name) {
    Class<?> type = reflect(() -> Class.forName(name));
    Object companion = reflect(() -> Class.forName(name + "$").getField("MODULE$").get(null));
    if (companion instanceof MapFactory<?> factory) {
      return map(type, factory::from);
    }
    if (companion instanceof SortedMapFactory<?> factory) {
      return map(type, entries -> factory.from(entries, NATURAL));
    }
    if (companion instanceof EvidenceIterableFactory<?, ?> factory) {
      Object evidence = factory instanceof SortedIterableFactory ? NATURAL : ClassTag.AnyRef();
      return iterable(
          type, all -> ((EvidenceIterableFactory<?, Object>) factory).from(all, evidence));
    }
    return iterable(type, ((IterableFactory<?>) companion)::from);
  }

  private static Container iterable(Class<?> type, Function<Iterable<Object>, Object> from) {
    return new Container(
        type,
        1,
        ScalaContainers::splitIterable,
        elements -> from.apply(CollectionConverters.asScala(elements)));
  }

  private static Container map(
      Class<?> type, Function<Iterable<Tuple2<Object, Object>>, Object> from) {
    return new Container(
        type,
        2,
        map ->
            Stream.of(splitIterable(map))
                .flatMap(entry -> Stream.of(splitProduct(entry)))
                .toArray(),
        pairs -> from.apply(entries(pairs)));
  }

  private static Iterable<Tuple2<Object, Object>> entries(List<Object> pairs) {
    return CollectionConverters.asScala(
        IntStream.range(0, pairs.size() / 2)
            .mapToObj(i -> new Tuple2<>(pairs.get(2 * i), pairs.get(2 * i + 1)))
            .toList());
  }

  private static Container tuple(int arity) {
    Class<?> type = reflect(() -> Class.forName("scala.Tuple" + arity));
    return new Container(
        type,
        arity,
        ScalaContainers::splitProduct,
        elements -> reflect(() -> type.getConstructors()[0].newInstance(elements.toArray())));
  }

  private static Object[] splitIterable(Object iterable) {
    if (iterable instanceof SortedOps<?, ?> sorted
        && !NATURAL_ORDERINGS.contains(sorted.ordering())) {
      throw Container.customOrder(sorted);
    }
    return CollectionConverters.asJavaCollection((Iterable<?>) iterable).toArray();
  }

  private static Object[] splitProduct(Object value) {
    Product product = (Product) value;
    Object[] elements = new Object[product.productArity()];
    Arrays.setAll(elements, product::productElement);
    return elements;
  }

  private interface Reflection<T> {
    T get() throws ReflectiveOperationException;
  }

  private static <T> T reflect(Reflection<T> operation) {
    try {
      return operation.get();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
