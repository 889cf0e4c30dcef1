package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.typesafe.config.Config;
import io.rankmesh.actor.MeshSerializable;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The names by which nodes know the mesh's types. Each type of the protocol declares its name with
 * {@link JsonTypeName}, so its class can be renamed or moved without any change on the wire.
 */
public final class WireNames {
  /**
   * The end of the name of a variant that is read in place of an unknown one. A sealed interface
   * with such a variant can gain further ones in later versions.
   */
  public static final String UNRECOGNIZED = ".unrecognized";

  private static final ClassValue<Optional<String>> NAMES =
      new ClassValue<>() {
        @Override
        protected Optional<String> computeValue(Class<?> type) {
          return Optional.of(type)
              .filter(any -> type.getName().startsWith("io.rankmesh."))
              .map(own -> own.getAnnotation(JsonTypeName.class))
              .map(JsonTypeName::value);
        }
      };

  private WireNames() {}

  /** Returns the name of a type of the protocol, and empty for any other type. */
  public static Optional<String> of(Class<?> type) {
    return NAMES.get(type);
  }

  /** Returns the messages of all {@link MessageCatalog}s by name, without initializing them. */
  public static Map<String, Class<?>> messages(Config config, ClassLoader loader) {
    return config.getObject("mesh.message-catalogs").unwrapped().values().stream()
        .flatMap(name -> catalog(name.toString(), loader).classes().stream())
        .flatMap(type -> Arrays.stream(type.getNestMembers()))
        .filter(type -> type.isRecord() && MeshSerializable.class.isAssignableFrom(type))
        .filter(type -> of(type).isPresent())
        .distinct()
        .collect(Collectors.toUnmodifiableMap(type -> of(type).orElseThrow(), type -> type));
  }

  private static MessageCatalog catalog(String name, ClassLoader loader) {
    try {
      return Class.forName(name, true, loader)
          .asSubclass(MessageCatalog.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "mesh.message-catalogs names %s, which can't be loaded; use one version of all modules of Rankmesh"
              .formatted(name),
          e);
    }
  }
}
