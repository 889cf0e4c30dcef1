package io.rankmesh.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.testing.Waiting;
import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PayloadCodecTest {
  private static final int MESH_CBOR = 7370617;

  private final PayloadCodec codec = Application.CODEC;

  /** A message of a user. */
  record Greeting(String text, List<Integer> times) implements MeshSerializable {}

  /** Another message of a user. */
  record Farewell(String text) implements MeshSerializable {}

  /** A message without a serializer. */
  record Unbound(String text) {}

  /** A message that only Java serialization could serialize. */
  record OnlyJava(String text) implements Serializable {}

  /** A message whose component cannot be serialized. */
  record Broken(String text) implements MeshSerializable {
    @Override
    public String text() {
      throw new IllegalStateException("the disk is on fire");
    }
  }

  @Test
  @DisplayName("SY-1: a record with the marker interface is unchanged by serialization")
  void aMarkedRecordIsUnchanged() {
    Greeting greeting = new Greeting("hello", List.of(1, 2, 3));

    Payload payload = codec.encode(greeting);

    assertThat(codec.decode(payload, Greeting.class)).isEqualTo(greeting);
    assertThat(codec.decode(payload, Object.class)).isEqualTo(greeting);
    assertThat(payload.serializerId()).isEqualTo(MESH_CBOR);
    assertThat(payload.manifest()).isEqualTo(Greeting.class.getName());
  }

  /** No other test may read this type, because only the first read builds a deserializer. */
  record ReadOnce(byte[] bytes) implements MeshSerializable {}

  @Test
  @DisplayName("the codec does not keep a large value that it has read")
  void keepsNoPayload() {
    WeakReference<byte[]> attachment = attachmentOfFirstRead();

    Waiting.until(
        "the attachment is garbage",
        () -> {
          System.gc();
          return attachment.refersTo(null);
        });
  }

  private WeakReference<byte[]> attachmentOfFirstRead() {
    Payload payload = codec.encode(new ReadOnce(new byte[100_000]));
    codec.decode(payload, ReadOnce.class);
    return new WeakReference<>(payload.attachments().get(0));
  }

  @ParameterizedTest
  @MethodSource("plainAnswers")
  @DisplayName("plain values can be serialized without a message around them")
  void plainAnswersAreUnchanged(Object answer) {
    assertThat(codec.decode(codec.encode(answer), answer.getClass())).isEqualTo(answer);
  }

  static List<Object> plainAnswers() {
    return List.of(0L, 2.5, "text", 1, true);
  }

  @Test
  @DisplayName("SY-1: values that Akka can serialize are unchanged by serialization")
  void akkasOwnTypesAreUnchanged() {
    assertThat(codec.decode(codec.encode("hello"), String.class)).isEqualTo("hello");
    assertThat(codec.decode(codec.encode(42L), Long.class)).isEqualTo(42L);
  }

  @Test
  @DisplayName("SY-1: a class without a serializer is refused, and the error contains its name")
  void anUnboundClassIsRefusedNamingIt() {
    assertThatThrownBy(() -> codec.encode(new Unbound("hello")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("cannot serialize " + Unbound.class.getName() + ": ");
    assertThatThrownBy(() -> codec.encode(new OnlyJava("hello")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("cannot serialize " + OnlyJava.class.getName() + ": ");
  }

  @Test
  void aValueThatCannotBeWrittenIsRefusedNamingTheCause() {
    assertThatThrownBy(() -> codec.encode(new Broken("hello")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("cannot serialize " + Broken.class.getName() + ": the disk is on fire");
  }

  @Test
  void aValueWithoutAManifestIsRefused() {
    assertThatThrownBy(() -> codec.encode(Application.Ticket.WITHOUT_MANIFEST))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("Ticket: the serializer's manifest is null");
  }

  @Test
  void aNullIsRefused() {
    assertThatThrownBy(() -> codec.encode(null))
        .isInstanceOf(NullPointerException.class)
        .hasMessage("value");
  }

  @Test
  void anotherTypeIsRefusedNamingBoth() {
    Payload payload = codec.encode(new Farewell("bye"));

    assertThatThrownBy(() -> codec.decode(payload, Greeting.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "expected a " + Greeting.class.getName() + ", got a " + Farewell.class.getName());
  }

  @Test
  void unreadableBytesAreRefusedNamingTheExpectedClass() {
    Payload good = codec.encode(new Greeting("hello", List.of()));
    byte[] half = Arrays.copyOf(good.bytes(), good.bytes().length / 2);
    List<Payload> bad =
        List.of(
            new Payload(good.serializerId(), good.manifest(), half),
            new Payload(good.serializerId(), good.manifest(), new byte[0]),
            new Payload(good.serializerId(), "com.example.Gone", good.bytes()),
            new Payload(good.serializerId(), "java.util.ArrayList", good.bytes()),
            new Payload(good.serializerId(), Farewell.class.getName(), new byte[] {(byte) 0x80}),
            new Payload(123_456_789, good.manifest(), good.bytes()));

    for (Payload payload : bad) {
      assertThatThrownBy(() -> codec.decode(payload, Greeting.class))
          .as("%s", payload)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("cannot read a " + Greeting.class.getName() + ": ");
    }
  }

  @Test
  void anEmptyPayloadIsRefused() {
    Payload nothing = new Payload(0, "", new byte[0]);

    assertThatThrownBy(() -> codec.decode(nothing, Greeting.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("expected a " + Greeting.class.getName() + ", got ");
  }
}
