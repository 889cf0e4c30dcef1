package io.rankmesh.protocol.wire;

import akka.serialization.Serializer;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.routing.Payload;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Decides which serializer writes a class, and which classes a peer may name. These are:
 *
 * <ul>
 *   <li>classes that are bound to the mesh's serializer, usually through {@link MeshSerializable};
 *   <li>the scalar types below, the types of {@link Container}, and enums;
 *   <li>arrays of these, of primitives and of Object;
 *   <li>in a field of a sealed type, the subclasses that it permits.
 * </ul>
 *
 * <p>A named class is loaded without being initialized, so a refused one runs no code.
 */
final class AllowedTypes {
  /** Types whose subclasses are an implementation detail. */
  private static final List<Class<?>> ABSTRACT_SCALARS =
      List.of(akka.actor.typed.ActorRef.class, akka.actor.ActorRef.class, java.time.ZoneId.class);

  /** Listed by name, because some need not be on the class path. */
  private static final Set<String> SCALARS =
      Set.of(
          "java.lang.Boolean",
          "java.lang.Byte",
          "java.lang.Character",
          "java.lang.Double",
          "java.lang.Float",
          "java.lang.Integer",
          "java.lang.Long",
          "java.lang.Short",
          "java.lang.String",
          "java.math.BigDecimal",
          "java.math.BigInteger",
          "java.net.URI",
          "java.time.Duration",
          "java.time.Instant",
          "java.time.LocalDate",
          "java.time.LocalDateTime",
          "java.time.LocalTime",
          "java.time.MonthDay",
          "java.time.OffsetDateTime",
          "java.time.OffsetTime",
          "java.time.Period",
          "java.time.Year",
          "java.time.YearMonth",
          "java.time.ZonedDateTime",
          "java.util.Date",
          "java.util.OptionalDouble",
          "java.util.OptionalInt",
          "java.util.OptionalLong",
          "java.util.UUID",
          "kotlin.Pair",
          "kotlin.Triple",
          "kotlin.Unit",
          "scala.concurrent.duration.FiniteDuration",
          "scala.math.BigDecimal",
          "scala.math.BigInt",
          Payload.class.getName());

  private static final List<Class<?>> PRIMITIVES =
      List.of(
          boolean.class,
          byte.class,
          char.class,
          short.class,
          int.class,
          long.class,
          float.class,
          double.class);

  private static final ClassValue<Boolean> IS_PROTOCOL =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return ProtocolMessage.class.isAssignableFrom(type)
              || MeshSerializable.class.isAssignableFrom(type)
                  && SealedTypeIntrospector.isOfTheMesh(type);
        }
      };

  private final AkkaSerializers registry;
  private final ClassLoader loader;
  private final Map<Class<?>, Optional<Serializer>> serializers = new ConcurrentHashMap<>();
  private final Set<String> boundNames = ConcurrentHashMap.newKeySet();

  AllowedTypes(AkkaSerializers registry, ClassLoader loader) {
    this.registry = registry;
    this.loader = loader;
  }

  /** Returns whether the class is one of the mesh's own messages. */
  static boolean isProtocol(Class<?> type) {
    return IS_PROTOCOL.get(type);
  }

  /** Returns the class that stands for this one on the wire. */
  static Class<?> canonical(Class<?> type) {
    if (Enum.class.isAssignableFrom(type) && type.isAnonymousClass()) {
      return type.getSuperclass();
    }
    return ABSTRACT_SCALARS.stream()
        .filter(scalar -> scalar.isAssignableFrom(type))
        .findFirst()
        .orElse(type);
  }

  /** Returns whether the class is Object, Number, Iterable or a similar open type. */
  static boolean hasStandardSubtypes(Class<?> type) {
    return Stream.of(String.class, Long.class, Date.class, LinkedList.class, TreeMap.class)
        .anyMatch(type::isAssignableFrom);
  }

  /** Returns the serializer for a class, unless that is the mesh's or there is none. */
  Optional<Serializer> foreignSerializer(Class<?> type) {
    return serializer(type).filter(serializer -> !(serializer instanceof MeshSerializer));
  }

  /** Returns whether the class is bound to the mesh's serializer. */
  boolean isBound(Class<?> type) {
    return serializer(type).filter(MeshSerializer.class::isInstance).isPresent();
  }

  private Optional<Serializer> serializer(Class<?> type) {
    Optional<Serializer> serializer = serializers.get(type);
    if (serializer == null) { // computeIfAbsent would forbid the recursion for arrays
      serializer = findSerializer(type);
      serializers.put(type, serializer);
    }
    return serializer;
  }

  /** Akka's own bindings for standard types don't copy a byte[], or refuse Optional.of(list). */
  private Optional<Serializer> findSerializer(Class<?> type) {
    boolean isStandard = isStandard(canonical(type));
    boolean isBound =
        registry.candidates(type).stream().anyMatch(bound -> !(isStandard && isOfAkka(bound)));
    return isBound ? Optional.of(registry.preferred(type)) : Optional.empty();
  }

  /** Only applications bind classes to Akka's Jackson serializers. */
  private static boolean isOfAkka(Serializer serializer) {
    return serializer.getClass().getName().startsWith("akka.") && !isAkkasJackson(serializer);
  }

  private static boolean isAkkasJackson(Serializer serializer) {
    return serializer.getClass().getPackageName().equals("akka.serialization.jackson");
  }

  private boolean isStandard(Class<?> type) {
    if (type.isArray()) {
      Class<?> element = type.getComponentType();
      return element.isPrimitive()
          || element == Object.class
          || Container.named(element.getName()).isPresent()
          || isAllowed(element);
    }
    return isScalar(type) || type.isEnum() || Container.isContainer(type);
  }

  static boolean isScalar(Class<?> type) {
    return SCALARS.contains(type.getName()) || ABSTRACT_SCALARS.contains(type);
  }

  /** Returns whether a peer may name this class in any place. Containers have their own names. */
  boolean isAllowed(Class<?> type) {
    return isBound(type) || isStandard(type) && !Container.isContainer(type);
  }

  /** Returns whether a peer may name this class where the receiver's code declares a supertype. */
  boolean isAllowed(Class<?> type, Class<?> declared) {
    return declared.isAssignableFrom(type) && (isAllowed(type) || isPermitted(type, declared));
  }

  private static boolean isPermitted(Class<?> type, Class<?> declared) {
    return declared.isSealed()
        && Arrays.stream(declared.getPermittedSubclasses())
            .anyMatch(permitted -> permitted == type || isPermitted(type, permitted));
  }

  /** Throws IllegalArgumentException unless the class is bound to the mesh's serializer. */
  void requireBound(String name) {
    if (!boundNames.contains(name)) {
      if (!isBound(load(name))) {
        throw refusal(name);
      }
      boundNames.add(name);
    }
  }

  static boolean isOfJdk(Class<?> type) {
    return type.getName().startsWith("java.");
  }

  /** Returns the error for the sender, with a remedy that suits the class. */
  static IllegalArgumentException refusal(Class<?> type) {
    String remedy;
    if (Throwable.class.isAssignableFrom(type)) {
      remedy = "send its text, or an exception that implements " + MeshSerializable.class.getName();
    } else if (!isOfJdk(type) && type.getModule() != Object.class.getModule()) {
      return refusal(type.getTypeName());
    } else if (Container.isContainer(type)) {
      remedy = "copy it to an ArrayList, ArrayDeque, HashSet or HashMap that fits the field";
    } else {
      remedy = "send its content as a string, an array or a record";
    }
    return new IllegalArgumentException(type.getTypeName() + " has no serializer; " + remedy);
  }

  static IllegalArgumentException refusal(String name) {
    return new IllegalArgumentException(
        "%s has no serializer; implement %s, or add it to akka.actor.serialization-bindings"
            .formatted(name, MeshSerializable.class.getName()));
  }

  /**
   * Loads a class without initializing it.
   *
   * @param name the {@linkplain Class#getTypeName type name}, such as {@code double[]}
   * @throws IllegalArgumentException if there is no such class
   */
  Class<?> load(String name) {
    if (name.endsWith("[]")) {
      return load(name.substring(0, name.length() - "[]".length())).arrayType();
    }
    for (Class<?> primitive : PRIMITIVES) {
      if (primitive.getName().equals(name)) {
        return primitive;
      }
    }
    try {
      return Class.forName(name, false, loader);
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(name + " is not on the class path of this node");
    }
  }

  /**
   * Throws IllegalArgumentException if the manifest names a Scala object that has no serializer.
   * Akka's Jackson serializers would initialize the object before they refuse it.
   */
  void checkForeign(Payload payload) {
    if (registry.find(payload.serializerId()).filter(AllowedTypes::isAkkasJackson).isPresent()) {
      int version = payload.manifest().lastIndexOf('#');
      String name = version < 0 ? payload.manifest() : payload.manifest().substring(0, version);
      if (name.endsWith("$") && serializer(load(name)).isEmpty()) {
        throw refusal(name);
      }
    }
  }
}
