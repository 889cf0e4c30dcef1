package io.rankmesh.actor;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.Behavior;
import akka.annotation.InternalApi;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import java.lang.invoke.MethodType;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A type of actor that a mesh can spawn by name on every rank.
 *
 * <pre>{@code
 * static final ActorType<Greeter.Command, Greeter.Params> TYPE =
 *     ActorType.of("greeter", Greeter.Command.class, Greeter.Params.class, Greeter::create);
 * }</pre>
 *
 * <p>Messages and parameters are strings, boxed primitives or primitive arrays, implement {@link
 * MeshSerializable}, or have their own Akka serializer.
 *
 * @param <M> type of the actor's messages
 * @param <P> type of the actor's parameters. If its constructor throws for invalid values, the
 *     spawn fails.
 */
public final class ActorType<M, P> {
  private static final StackWalker CALLER =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final String definedBy;
  private final String name;
  private final Class<M> messages;
  private final Class<P> params;
  private final BiFunction<SpawnContext, P, Behavior<M>> factory;
  private final Optional<M> stopMessage;

  private ActorType(
      String definedBy,
      String name,
      Class<M> messages,
      Class<P> params,
      BiFunction<SpawnContext, P, Behavior<M>> factory,
      Optional<M> stopMessage) {
    if (!ActorId.isActorName(requireNonNull(name, "name"))) {
      throw new IllegalArgumentException(
          "actor type name must match [A-Za-z_][A-Za-z0-9_-]*, was \"" + name + "\"");
    }
    this.definedBy = definedBy;
    this.name = name;
    this.messages = boxed(requireNonNull(messages, "messages"));
    this.params = boxed(requireNonNull(params, "params"));
    this.factory = requireNonNull(factory, "factory");
    this.stopMessage = stopMessage;
  }

  /**
   * Returns the wrapper class of a primitive class, and any other class unchanged. Kotlin and Scala
   * pass a primitive class where Java passes its wrapper.
   */
  @SuppressWarnings("unchecked") // long.class is a Class<Long>
  private static <T> Class<T> boxed(Class<T> type) {
    return (Class<T>) MethodType.methodType(type).wrap().returnType();
  }

  /**
   * Defines an actor type. The mesh calls {@code factory} once per new actor, on that actor's
   * thread.
   *
   * <p>Assign the type to a static field of the class that calls this method. Procs that have this
   * class on their class path then find the type. Any other type must be registered by an {@link
   * ActorTypeProvider}.
   *
   * @param name the name of the type, {@code [A-Za-z_][A-Za-z0-9_-]*}
   * @throws IllegalArgumentException if the name does not match this pattern
   */
  public static <M, P> ActorType<M, P> of(
      String name,
      Class<M> messages,
      Class<P> params,
      BiFunction<SpawnContext, P, Behavior<M>> factory) {
    return new ActorType<>(
        CALLER.getCallerClass().getName(), name, messages, params, factory, Optional.empty());
  }

  /**
   * Returns a copy whose actors stop themselves, as {@link ServiceSpec#withStopMessage} describes.
   * Assign the copy to the static field, and not the original.
   */
  public ActorType<M, P> withStopMessage(M message) {
    return new ActorType<>(
        definedBy,
        name,
        messages,
        params,
        factory,
        Optional.of(requireNonNull(message, "message")));
  }

  public Optional<M> stopMessage() {
    return stopMessage;
  }

  public String name() {
    return name;
  }

  /**
   * Returns a copy that procs find only through an {@link ActorTypeProvider}, so that the name of
   * the defining class is not sent, and may differ between versions.
   *
   * @hidden
   */
  @InternalApi
  public ActorType<M, P> unqualified() {
    return new ActorType<>("", name, messages, params, factory, stopMessage);
  }

  /**
   * Returns the name of this type, qualified by the class that defines it, such as {@code
   * com.example.Greeter#greeter}.
   *
   * @hidden
   */
  @InternalApi
  public String qualifiedName() {
    return definedBy.isEmpty() ? name : definedBy + "#" + name;
  }

  public Class<M> messages() {
    return messages;
  }

  public Class<P> params() {
    return params;
  }

  /**
   * Returns the behaviour of one new actor.
   *
   * @throws ClassCastException if {@code parameters} is not an instance of {@link #params()}
   * @hidden
   */
  @InternalApi
  public Behavior<M> create(SpawnContext context, Object parameters) {
    return factory.apply(context, params.cast(parameters));
  }

  @Override
  public String toString() {
    return "actor type " + name + " of " + messages.getName();
  }
}
