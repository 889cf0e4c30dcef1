package io.rankmesh.values;

import static io.rankmesh.values.Application.CODEC;
import static io.rankmesh.values.Application.LIMIT;
import static io.rankmesh.values.Application.sent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.sun.management.ThreadMXBean;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.proc.ResourceMessage.ActorSpec;
import io.rankmesh.protocol.proc.ResourceMessage.CreateOrUpdate;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Shape;
import io.rankmesh.values.Application.Ticket;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LargeValuesTest {
  private static final int MB = 1 << 20;

  record Sample(byte[] bytes, double[] doubles, String text) implements MeshSerializable {}

  record Wrapper(Payload payload) implements MeshSerializable {}

  record Rows(float[][] rows) implements MeshSerializable {}

  record Series(List<long[]> longs, List<byte[]> bytes) implements MeshSerializable {}

  record Wrappers(List<Payload> payloads) implements MeshSerializable {}

  static Stream<Object> valuesOfOneMegabyte() {
    Random random = new Random(1);
    byte[] bytes = new byte[MB];
    random.nextBytes(bytes);
    return Stream.of(
        bytes,
        random.ints(MB / 4).toArray(),
        random.doubles(MB / 8).toArray(),
        new Rows(new float[][] {new float[MB / 8], new float[MB / 8]}),
        new Sample(null, random.doubles(MB / 8).toArray(), "a"),
        new Series(List.of(random.longs(MB / 8).toArray()), List.of()));
  }

  @ParameterizedTest(name = "value {index}")
  @MethodSource("valuesOfOneMegabyte")
  void isCopiedOnceAtEachEndEvenInAnEnvelope(Object value) {
    Object[] arrived = new Object[1];
    Payload[] wire = new Payload[1];
    Runnable send = () -> wire[0] = CODEC.encode(envelope(CODEC.encode(value)));
    Runnable receive =
        () ->
            arrived[0] =
                CODEC.decode(
                    CODEC.decode(wire[0], CreateOrUpdate.class).spec().params(), Object.class);
    send.run(); // Loading classes allocates too.
    receive.run();

    assertThat(allocated(send)).isBetween((long) MB, MB + MB / 4L);
    assertThat(allocated(receive)).isBetween((long) MB, MB + MB / 4L);
    assertThat(wire[0].size()).isBetween((long) MB, MB + 1000L);
    assertThat(CODEC.encode(arrived[0])).isEqualTo(CODEC.encode(value));
  }

  private static long allocated(Runnable task) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    task.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static CreateOrUpdate envelope(Payload params) {
    return new CreateOrUpdate(
        new ResourceName("actor"),
        Optional.empty(),
        new ActorSpec("type", params, Shape.of(1)),
        Application.someone());
  }

  @Test
  void aLargeStringKeepsEveryChar() {
    String text = "a\u20ac\ud83d\ude00b".repeat(20_000);

    assertThat(sent(text)).isEqualTo(text);
    assertThat(sent(new Sample(null, null, text)).text()).isEqualTo(text);
  }

  @Test
  @DisplayName("neither the sender nor a receiver can change a payload")
  void aPayloadIsASnapshot() {
    for (int length : new int[] {10, MB}) {
      byte[] bytes = new byte[length];
      Payload payload = CODEC.encode(bytes);

      bytes[0] = 1;
      CODEC.decode(payload, byte[].class)[1] = 1;

      assertThat(CODEC.decode(payload, byte[].class)).isEqualTo(new byte[length]);
    }
  }

  @Test
  void aConsumedPayloadGivesItsBytesToTheValue() {
    Payload payload = CODEC.encode(new Sample(new byte[MB], null, "a"));

    assertThat(CODEC.consume(payload, Sample.class).bytes()).isSameAs(payload.attachments().get(0));
  }

  @Test
  void aPayloadInAUsersRecordIsNotCopied() {
    Payload inner = CODEC.encode(new byte[MB]);

    Payload arrived = sent(new Wrapper(inner)).payload();

    assertThat(arrived.attachments().get(0)).isSameAs(inner.attachments().get(0));
  }

  @Test
  void akkaSerializesAttachmentsInline() {
    Serialization akka = SerializationExtension.get(Application.SYSTEM);
    Sample sample = new Sample(new byte[70_000], new double[10_000], "x".repeat(70_000));
    CreateOrUpdate envelope = envelope(CODEC.encode(sample));

    for (Object message : List.of(sample, envelope)) {
      Payload like = CODEC.encode(message);
      byte[] bytes = akka.serialize(message).get();

      Object arrived = akka.deserialize(bytes, like.serializerId(), like.manifest()).get();

      assertThat(CODEC.encode(arrived)).isEqualTo(like);
    }
  }

  static Stream<Object> valuesAboveTheLimit() {
    return Stream.of(
        new byte[LIMIT + 1],
        new Sample(new byte[LIMIT / 2], new double[LIMIT / 16], ""),
        "x".repeat(LIMIT + 1),
        new Series(List.of(), Collections.nCopies(LIMIT / 1000, new byte[1000])),
        new Ticket("x".repeat(LIMIT + 1)));
  }

  @ParameterizedTest(name = "value {index}")
  @MethodSource("valuesAboveTheLimit")
  void aValueAboveTheLimitIsRefusedWithItsSizeAndTheSetting(Object value) {
    assertThatThrownBy(() -> CODEC.encode(value))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(value.getClass().getTypeName())
        .hasMessageFindingMatch("of 4[12]\\d{5} bytes: mesh.max-message-size is " + LIMIT);
  }

  @Test
  @DisplayName("a value far above the limit is refused without being copied")
  void aHugeValueIsOnlyMeasured() {
    Series huge = new Series(Collections.nCopies(100_000, new long[MB / 8]), List.of());

    assertThatThrownBy(() -> CODEC.encode(huge)).hasMessageFindingMatch("of 1048\\d{8} bytes");
  }

  /** Fails if a serializer gets it. */
  record Untouched(List<String> texts) implements MeshSerializable {
    @Override
    public List<String> texts() {
      throw new AssertionError("it is being serialized");
    }
  }

  @Test
  void aHugeValueIsRefusedBeforeItsSerializerSeesIt() {
    Untouched huge = new Untouched(Collections.nCopies(1100, "x".repeat(MB)));

    assertThatThrownBy(() -> CODEC.encode(huge))
        .hasMessageContaining("of 1153433600 bytes: mesh.max-message-size is " + LIMIT);
  }

  @Test
  @DisplayName("an envelope does not count towards the limit")
  void anEnvelopeIsNotLimited() {
    Payload params = CODEC.encode(new byte[LIMIT - 1]);

    assertThat(params.size()).isEqualTo(LIMIT);
    assertThat(sent(envelope(params)).spec().params()).isEqualTo(params);
  }

  /** Asks for an array that no JVM can allocate. */
  record Greedy(boolean whenWritten) implements MeshSerializable {
    Greedy {
      if (!whenWritten && StackWalker.getInstance().walk(Greedy::isDecoding)) {
        allocate();
      }
    }

    private static boolean isDecoding(Stream<StackWalker.StackFrame> frames) {
      return frames.anyMatch(frame -> frame.getMethodName().equals("decode"));
    }

    private static long[] allocate() {
      return new long[Integer.MAX_VALUE];
    }

    @Override
    public boolean whenWritten() {
      return whenWritten && allocate().length > 0;
    }
  }

  @Test
  @DisplayName("a lack of heap fails only the message")
  void aLackOfHeapFailsOnlyTheMessage() {
    Payload payload = CODEC.encode(new Greedy(false));

    assertThatThrownBy(() -> CODEC.encode(new Greedy(true)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("out of memory", "-Xmx");
    assertThatThrownBy(() -> CODEC.decode(payload, Greedy.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("out of memory", "-Xmx");
  }

  static Stream<Object> valuesWithAnAttachment() {
    return Stream.of(
        new Series(Collections.nCopies(2, new long[MB / 8]), List.of()),
        new Series(List.of(), Collections.nCopies(2, new byte[MB])));
  }

  @ParameterizedTest(name = "value {index} is not copied twice")
  @MethodSource("valuesWithAnAttachment")
  void anAttachmentIsCopiedOnlyOnce(Object value) {
    Payload twice = CODEC.encode(value);
    List<byte[]> same = Collections.nCopies(2, twice.attachments().get(0));
    Payload forged = new Payload(twice.serializerId(), twice.manifest(), twice.bytes(), same);

    assertThat(CODEC.encode(CODEC.decode(twice, Series.class))).isEqualTo(twice);
    assertThatThrownBy(() -> CODEC.decode(forged, Series.class)).hasMessageContaining("used twice");
  }

  @Test
  void nestedPayloadsMayShareAnAttachment() {
    Payload inner = CODEC.encode(new byte[MB]);

    assertThat(sent(new Wrappers(List.of(inner, inner))).payloads()).containsExactly(inner, inner);
  }

  @Test
  void aMissingAttachmentIsRefused() {
    Payload whole = CODEC.encode(new double[MB / 8]);
    Payload cut = new Payload(whole.serializerId(), whole.manifest(), whole.bytes());

    assertThatThrownBy(() -> CODEC.decode(cut, double[].class))
        .hasMessage("cannot read a double[]: attachment 0 is missing");
  }
}
