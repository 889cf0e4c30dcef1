package io.rankmesh.values;

import static io.rankmesh.values.Application.CODEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.Payload;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A peer tries to make a node initialize or instantiate classes that are not messages. */
class GadgetsTest {
  private static final int MESH_CBOR = 7370617;
  private static final int AKKA_CBOR = 33;
  private static final List<String> INITIALIZED = new CopyOnWriteArrayList<>();
  private static final CBORMapper PEER = new CBORMapper();

  static final class Gadget implements Serializable, Runnable {
    static {
      INITIALIZED.add("class");
    }

    @Override
    public void run() {}
  }

  static final class ListGadget extends ArrayList<Object> {
    static {
      INITIALIZED.add("list");
    }
  }

  /** Has the form of a Scala object. */
  static final class Gadget$ {
    static final Gadget$ MODULE$ = new Gadget$();

    static {
      INITIALIZED.add("object");
    }
  }

  sealed interface Closed {}

  record Only() implements Closed {}

  record Open(
      Object any,
      Serializable serializable,
      Runnable task,
      Closed closed,
      @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object annotated,
      Class<?> type,
      Map<Class<?>, String> byType)
      implements MeshSerializable {}

  static Stream<String> gadgets() {
    return Stream.of(
        Gadget.class.getName(),
        ListGadget.class.getName(),
        Gadget$.class.getName(),
        Gadget.class.getName() + "[]",
        "java.util.ArrayList<" + Gadget.class.getName() + ">",
        "java.lang.String<" + Gadget.class.getName() + ">",
        "[L" + Gadget.class.getName() + ";",
        "java.net.URL",
        "java.lang.ProcessBuilder",
        "java.util.Properties",
        "java.lang.Class");
  }

  @AfterEach
  void noGadgetWasInitialized() {
    assertThat(INITIALIZED).isEmpty();
  }

  @ParameterizedTest(name = "SY-1: {0}")
  @MethodSource("gadgets")
  void aManifestCannotNameAGadget(String gadget) throws JsonProcessingException {
    byte[] empty = PEER.writeValueAsBytes(Map.of());

    assertRefused(new Payload(MESH_CBOR, gadget, empty), gadget);
    assertRefused(new Payload(AKKA_CBOR, gadget, empty), gadget);
    assertThat(
            SerializationExtension.get(Application.SYSTEM)
                .deserialize(empty, MESH_CBOR, gadget)
                .isFailure())
        .isTrue();
  }

  @ParameterizedTest(name = "SY-1: {0}")
  @MethodSource("gadgets")
  void aFieldCannotNameAGadget(String gadget) throws JsonProcessingException {
    List<Object> named = List.of(gadget, Map.of());

    for (String field : List.of("any", "serializable")) {
      Open open = CODEC.decode(payload(Open.class.getName(), Map.of(field, named)), Open.class);
      assertThat(open.any() == null ? open.serializable() : open.any()).isNotNull();
    }
    assertRefused(payload(Open.class.getName(), Map.of("task", named)), "cannot read");
    assertRefused(
        payload(Open.class.getName(), Map.of("closed", Map.of("@type", gadget))), "cannot read");
    assertRefused(payload(Open.class.getName(), Map.of("annotated", named)), "cannot read");
    assertRefused(payload(Open.class.getName(), Map.of("type", gadget)), "cannot read");
    assertRefused(
        payload(Open.class.getName(), Map.of("byType", Map.of(gadget, ""))), "cannot read");
  }

  @Test
  @DisplayName("SY-1: Akka gets an exception, not an Error, for a field that names a gadget")
  void aGadgetIsNotFatalForAkka() throws JsonProcessingException {
    byte[] bytes = PEER.writeValueAsBytes(Map.of("type", Gadget.class.getName()));

    assertThat(
            SerializationExtension.get(Application.SYSTEM)
                .deserialize(bytes, MESH_CBOR, Open.class.getName())
                .failed()
                .get())
        .hasMessageContaining("Gadget has no serializer");
  }

  @Test
  void thePeerOfTheseTestsUsesTheRightFormat() throws JsonProcessingException {
    List<Object> named = List.of("java.lang.Long", 7);
    Payload payload =
        payload(
            Open.class.getName(), Map.of("closed", Map.of("@type", "Only"), "annotated", named));

    assertThat(CODEC.decode(payload, Open.class))
        .isEqualTo(new Open(null, null, null, new Only(), 7L, null, null));
  }

  private static Payload payload(String manifest, Object content) throws JsonProcessingException {
    return new Payload(MESH_CBOR, manifest, PEER.writeValueAsBytes(content));
  }

  private static void assertRefused(Payload payload, String reason) {
    assertThatThrownBy(() -> CODEC.decode(payload, Object.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
