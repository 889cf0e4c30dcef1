package io.rankmesh.internal.proc;

import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.internal.error.Throwables;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;

/** The actor types that the procs of a JVM can start, by name. Immutable. */
public final class ActorTypes {
  private final Map<String, Registered> byName = new TreeMap<>();

  /**
   * An actor type and who registered it. Error messages use the latter to distinguish types with
   * the same message class.
   */
  private record Registered(ActorType<?, ?> type, String by) {
    @Override
    public String toString() {
      return "one for " + type.messages().getName() + ", registered by " + by;
    }
  }

  private ActorTypes(Collection<Registered> all) {
    for (Registered each : all) {
      Registered first = byName.putIfAbsent(each.type().name(), each);
      if (first != null && first.type() != each.type()) {
        throw new IllegalArgumentException(
            "two actor types are named %s: %s, and %s; rename one of them"
                .formatted(each.type().name(), first, each));
      }
    }
  }

  /**
   * Returns a registry of the given types.
   *
   * @throws IllegalArgumentException if two types share a name; the message describes both
   */
  public static ActorTypes of(List<ActorType<?, ?>> types) {
    return new ActorTypes(byHand(types));
  }

  /**
   * Returns a registry of all types that the {@link ActorTypeProvider}s on the class path offer.
   *
   * @throws IllegalArgumentException if two types share a name; the message describes both. Also
   *     thrown if a provider can't be loaded; the message gives the reason
   */
  public static ActorTypes load(ClassLoader loader) {
    List<Registered> all = new ArrayList<>();
    try {
      for (ActorTypeProvider provider : ServiceLoader.load(ActorTypeProvider.class, loader)) {
        String by = provider.getClass().getName();
        provider.actorTypes().forEach(type -> all.add(new Registered(type, by)));
      }
    } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
      String problem = e instanceof LinkageError ? Throwables.describe(e) : e.getMessage();
      String cause = e.getCause() == null ? "" : ", caused by " + e.getCause();
      throw new IllegalArgumentException(
          "the actor types on the class path can't be loaded: " + problem + cause, e);
    }
    return new ActorTypes(all);
  }

  /**
   * Returns a registry that also contains the given types.
   *
   * @throws IllegalArgumentException if two types share a name; the message describes both
   */
  public ActorTypes with(List<ActorType<?, ?>> more) {
    List<Registered> all = new ArrayList<>(byName.values());
    all.addAll(byHand(more));
    return new ActorTypes(all);
  }

  /**
   * Returns the type with a qualified name, {@code com.example.Greeter#greeter}, or the registered
   * type with a simple name. A type need not be registered if it is in a static field of the class.
   *
   * @throws IllegalArgumentException if there is no such type; the message gives the reason
   */
  public ActorType<?, ?> resolve(String name) {
    String simpleName = simpleName(name);
    Optional<ActorType<?, ?>> registered = find(simpleName);
    if (registered.filter(type -> type.qualifiedName().equals(name)).isPresent()) {
      return registered.get();
    }
    String problem = "";
    if (!simpleName.equals(name)) {
      String definedBy = name.substring(0, name.length() - simpleName.length() - 1);
      try {
        Optional<ActorType<?, ?>> defined = definedBy(definedBy, name);
        if (defined.isPresent()) {
          return defined.get();
        }
        problem = "; no static field of " + definedBy + " has it";
      } catch (ReflectiveOperationException | LinkageError | RuntimeException e) {
        problem =
            "; its class can't be loaded (%s); ship it with withJvmProcs() and withCode(..) of the WorldSpec, or start the host with `mesh host --classpath PATH`"
                .formatted(Throwables.describe(e));
      }
    }
    if (registered.isPresent()) {
      return registered.get();
    }
    throw new IllegalArgumentException(
        "no actor type is named " + simpleName + "; the registered types are " + names() + problem);
  }

  /** Returns the name without its class. */
  public static String simpleName(String name) {
    return name.substring(name.indexOf('#') + 1);
  }

  /**
   * Finds an actor type in the static fields of a class. A class without such a field is not
   * initialized.
   */
  private static Optional<ActorType<?, ?>> definedBy(String className, String name)
      throws ReflectiveOperationException {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    for (Field field : Class.forName(className, false, loader).getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) && field.getType() == ActorType.class) {
        field.setAccessible(true);
        ActorType<?, ?> type = (ActorType<?, ?>) field.get(null);
        if (type != null && type.qualifiedName().equals(name)) {
          return Optional.of(type);
        }
      }
    }
    return Optional.empty();
  }

  public Optional<ActorType<?, ?>> find(String name) {
    return Optional.ofNullable(byName.get(name)).map(Registered::type);
  }

  /** Returns the registered names in alphabetical order. */
  public List<String> names() {
    return List.copyOf(byName.keySet());
  }

  private static List<Registered> byHand(List<ActorType<?, ?>> types) {
    return types.stream().map(type -> new Registered(type, "the program itself")).toList();
  }
}
