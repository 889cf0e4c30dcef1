package io.rankmesh.internal.wire;

import akka.actor.ExtendedActorSystem;
import akka.serialization.DisabledJavaSerializer;
import akka.serialization.Serialization;
import akka.serialization.Serialization$;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import io.rankmesh.protocol.routing.Payload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Akka's registry of serializers. Not usable until Akka has created all of them. */
final class AkkaSerializers {
  private final ExtendedActorSystem system;

  /** Reads or writes a value. */
  interface Operation<T> {
    T run() throws IOException;
  }

  AkkaSerializers(ExtendedActorSystem system) {
    this.system = system;
  }

  /**
   * Returns the serializer that is bound to the class or to one of its supertypes, if it is
   * enabled. Akka's lookup alone would log a warning about Java serialization.
   */
  Optional<Serializer> boundTo(Class<?> type) {
    boolean isBound =
        CollectionConverters.asJava(serialization().bindings()).stream()
            .filter(binding -> binding._1().isAssignableFrom(type))
            .anyMatch(binding -> !(binding._2() instanceof DisabledJavaSerializer));
    try {
      return isBound ? Optional.of(serialization().serializerFor(type)) : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a serializer has passed a nested value to Java serialization, which is off. */
  static boolean isMissingBinding(Throwable failure) {
    return failure.getClass().getName().startsWith(DisabledJavaSerializer.class.getName());
  }

  Optional<Serializer> find(int identifier) {
    return OptionConverters.toJava(serialization().serializerByIdentity().get(identifier));
  }

  Payload write(Serializer serializer, Object value) throws IOException {
    return withTransportInformation(() ->
        new Payload(
            serializer.identifier(),
            Serializers.manifestFor(serializer, value),
            serializer.toBinary(value)));
  }

  Object read(Payload payload) {
    return serialization()
        .deserialize(payload.bytes(), payload.serializerId(), payload.manifest())
        .get();
  }

  /**
   * Runs an operation that may serialize or deserialize actor references. Gives Akka the address of
   * this node, which it needs for that.
   */
  <T> T withTransportInformation(Operation<T> operation) throws IOException {
    try {
      return Serialization$.MODULE$.withTransportInformation(system, () -> unchecked(operation));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static <T> T unchecked(Operation<T> operation) {
    try {
      return operation.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Serialization serialization() {
    return SerializationExtension.get(system);
  }
}
