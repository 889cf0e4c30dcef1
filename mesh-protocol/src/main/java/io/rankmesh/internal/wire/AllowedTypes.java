package io.rankmesh.internal.wire;

import akka.serialization.Serializer;
import akka.serialization.jackson.JacksonMigration;
import com.typesafe.config.Config;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.routing.Payload;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which serializer writes a class, and which classes a peer may name: those that are bound
 * to a serializer, and the standard types. These are strings, boxed primitives and primitive
 * arrays.
 *
 * <p>A named class is loaded without being initialized, so a refused one runs no code.
 */
final class AllowedTypes {
  private static final Map<String, Class<?>> STANDARD =
      Stream.<Class<?>>concat(
              Stream.of(
                  String.class,
                  Boolean.class,
                  Byte.class,
                  Character.class,
                  Short.class,
                  Integer.class,
                  Long.class,
                  Float.class,
                  Double.class),
              Arrays.stream(PackedArray.values()).map(PackedArray::type))
          .collect(Collectors.toUnmodifiableMap(Class::getTypeName, type -> type));

  private final AkkaSerializers registry;
  private final ClassLoader loader;
  private final Map<String, Class<?>> messages;
  private final Map<Class<?>, Optional<Serializer>> serializers = new ConcurrentHashMap<>();

  AllowedTypes(AkkaSerializers registry, Config config, ClassLoader loader) {
    this.registry = registry;
    this.loader = loader;
    this.messages = WireNames.messages(config, loader);
  }

  /** Returns whether the class is a message whose format the application can't change. */
  static boolean isProtocol(Class<?> type) {
    // The API must not show the protocol, so its messages lack the marker.
    return ProtocolMessage.class.isAssignableFrom(type)
        || type == SystemSnapshot.class
        || type == ProcSnapshot.class
        || WorldEvent.class.isAssignableFrom(type);
  }

  /** Returns the serializer for a class, unless that is the mesh's or there is none. */
  Optional<Serializer> foreignSerializer(Class<?> type) {
    return serializer(type).filter(serializer -> !(serializer instanceof MeshSerializer));
  }

  /** Returns whether the class is bound to the mesh's serializer. */
  boolean isBound(Class<?> type) {
    return serializer(type).filter(MeshSerializer.class::isInstance).isPresent();
  }

  /** Returns whether the mesh's serializer writes and reads this class. */
  boolean isAllowed(Class<?> type) {
    return isBound(type) || isStandard(type);
  }

  /**
   * Returns the serializer that is bound to a class. Returns empty for strings, boxed primitives
   * and the other standard types, which the mesh writes itself: Akka's serializers don't copy a
   * {@code byte[]}, and there is none for {@code Double}.
   */
  private Optional<Serializer> serializer(Class<?> type) {
    return serializers.computeIfAbsent(
        type, key -> isStandard(key) ? Optional.empty() : registry.boundTo(key));
  }

  private static boolean isStandard(Class<?> type) {
    return STANDARD.containsKey(type.getTypeName());
  }

  /** Returns the error for a class without a serializer, with a remedy that suits the class. */
  static IllegalArgumentException refusal(Class<?> type) {
    String name = type.getTypeName();
    String marker = MeshSerializable.class.getName();
    String remedy;
    if (Throwable.class.isAssignableFrom(type)) {
      remedy = "send its text";
    } else if (type.isArray()
        || name.matches("(javax?|scala|kotlin|io\\.rankmesh\\.(topology|admin|service))\\..*")) {
      remedy = "send it in a field of a record that implements " + marker;
    } else {
      remedy = "implement " + marker + ", or add it to akka.actor.serialization-bindings";
    }
    return new IllegalArgumentException(name + " has no serializer; " + remedy);
  }

  /**
   * Returns the class that a manifest names, without initializing it.
   *
   * @throws IllegalArgumentException if there is no such class
   */
  Class<?> load(String name) {
    Class<?> known = STANDARD.getOrDefault(name, messages.get(name));
    try {
      return known != null ? known : Class.forName(name, false, loader);
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          name.matches("[a-z0-9.-]+")
              ? "this node does not know that message of the mesh; the sender has a newer Rankmesh, or more of its modules"
              : name + " is not on the class path of this node");
    }
  }

  /**
   * Throws IllegalArgumentException if the manifest names a Scala object that has no serializer.
   * Akka's Jackson serializers would initialize the object before they refuse it.
   */
  void checkForeign(Payload payload) {
    int version = payload.manifest().lastIndexOf('#');
    String name = version < 0 ? payload.manifest() : payload.manifest().substring(0, version);
    if (name.endsWith("$")
        && registry.find(payload.serializerId()).filter(AllowedTypes::isAkkasJackson).isPresent()
        && serializer(load(name)).isEmpty()) {
      throw refusal(load(name));
    }
  }

  private static boolean isAkkasJackson(Serializer serializer) {
    return serializer.getClass().getPackageName().equals(JacksonMigration.class.getPackageName());
  }
}
