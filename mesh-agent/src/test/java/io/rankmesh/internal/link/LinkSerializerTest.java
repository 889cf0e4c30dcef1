package io.rankmesh.internal.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.OwnerTimedOut;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.FailureCause.TooLarge;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Chunk;
import io.rankmesh.internal.link.core.Chunk.Announcement;
import io.rankmesh.internal.link.core.Chunk.Fragment;
import io.rankmesh.internal.link.core.Chunk.Head;
import io.rankmesh.internal.link.core.Chunk.Name;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.internal.link.core.Chunk.Whole;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import io.rankmesh.internal.link.core.LinkAck.Progress;
import io.rankmesh.internal.link.core.LinkAck.Reject;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LinkSerializerTest {
  // The scheme is the same in the edition for Pekko, so that the checksum of the samples is too.
  private static final String ACK_TO = "test://mesh@127.0.0.1:25520/system/mesh-links-b#-17";
  private static final Target TARGET = new Target(PortId.parse("train[3].trainer[0][7]"), 42);
  private static final Target ANY = new Target(TARGET.port(), Target.ANY_INCARNATION);

  private static final Headers HEADERS =
      new Headers(
          Labels.of("", "caf\u00e9").with("a", ""),
          Optional.of(Slice.parse("host=2,gpu=8[host=0]")),
          Optional.of(
              new ReplyAddress(
                  ACK_TO, "ask-1", Optional.of("replyTo"), false, -8, Duration.ofSeconds(3), true)),
          Optional.of("ask-2"));

  private static final Head AWAITED =
      new Head(
          List.of(1, 70_000),
          1,
          Optional.empty(),
          Optional.of(TARGET.port().owner()),
          Optional.of(HEADERS),
          true);

  private final LinkSerializer serializer = new LinkSerializer(null);

  private static Chunk sample(
      int destination, int type, Optional<PayloadType> newType, byte[] bytes) {

    return new Whole(
        new Head(List.of(destination), type, newType, Optional.empty(), Optional.empty(), false),
        bytes,
        List.of());
  }

  private static Stream<LinkMessage> messages() {
    return Stream.concat(frames(), acks());
  }

  private static Stream<LinkMessage> frames() {
    return Stream.of(
        new FrameMessage(
            new Frame(1, 0, 1, Frame.NO_ECHO, -9, Long.MIN_VALUE, 1, 1, true, List.of()), ACK_TO),
        new FrameMessage(new Frame(0, 0, 0, 0, -9, 0, 0, 0, false, List.of()), ""),
        new FrameMessage(
            new Frame(
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                -9,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                true,
                List.of()),
            "caf\u00e9"),
        new FrameMessage(
            new Frame(
                -1,
                -2,
                300,
                -3,
                -9,
                -4,
                70_000,
                2,
                false,
                List.of(
                    sample(0, 0, type(0, ""), new byte[0]),
                    sample(4095, 255, type(-1, "m"), new byte[] {1, -1}),
                    sample(Integer.MAX_VALUE, 3, Optional.empty(), bytes(9)),
                    sample(1, 1, type(Integer.MIN_VALUE, "x"), bytes(1)),
                    new Whole(AWAITED, bytes(1), List.of(bytes(0), bytes(7))),
                    new Announcement(AWAITED, 1L << 40, 3),
                    new Name(0, TARGET),
                    new Name(4095, ANY),
                    new Name(Integer.MAX_VALUE, TARGET),
                    sample(3, 2, Optional.empty(), bytes(1)),
                    new Fragment(7, Integer.MAX_VALUE, ByteBuffer.wrap(bytes(50), 10, 20)),
                    sample(2, 2, Optional.empty(), bytes(100_000)))),
            ACK_TO));
  }

  private static Stream<LinkMessage> acks() {
    List<Reject> rejects =
        List.of(
            new Reject(9, 1, new NoSuchName(MeshName.parse("train"))),
            new Reject(9, 2, new NoSuchName(MeshName.parse("train[3]"))),
            new Reject(9, 3, new NoSuchName(TARGET.port().owner())),
            new Reject(9, Long.MAX_VALUE, new NoSuchName(TARGET.port())),
            new Reject(9, 5, new StaleIncarnation(new Incarnation(Long.MAX_VALUE, Long.MIN_VALUE))),
            new Reject(Integer.MAX_VALUE, 4, new TooLarge(1L << 31, 1L << 30)),
            new Reject(9, 6, new CannotDeserialize("")),
            new Reject(9, 8, new ProcLost(TARGET.port().owner().owner(), "is restarting", true)),
            new Reject(9, 7, new CannotDeserialize("expected a caf\u00e9")));
    List<Progress> progress =
        List.of(
            new Progress(0, 0, 0, Optional.empty()),
            new Progress(Integer.MAX_VALUE, Long.MAX_VALUE, 2, Optional.empty()),
            new Progress(6, 1, 2, Optional.of(new ProcLost(ProcId.parse("w[1]"), "was killed"))),
            new Progress(5, 3, 2, Optional.empty()));
    long max = Long.MAX_VALUE;
    long min = Long.MIN_VALUE;
    List<Long> none = List.of();
    return Stream.of(
        ack(List.of()),
        new AckMessage(ack(rejects).ack(), 512, false),
        whole(
            new LinkAck(
                -1,
                0,
                min,
                min,
                -1,
                3,
                EchoState.EXPIRED,
                0,
                none,
                rejects,
                List.of(),
                Optional.empty())),
        whole(
            new LinkAck(
                5,
                9,
                8,
                7,
                6,
                0,
                EchoState.SEALED,
                4,
                none,
                List.of(),
                progress,
                Optional.empty())),
        whole(
            new LinkAck(
                5,
                9,
                8,
                7,
                6,
                0,
                EchoState.SEALED,
                4,
                none,
                List.of(),
                List.of(
                    new Progress(
                        1,
                        2,
                        2,
                        Optional.of(
                            new OwnerTimedOut(TARGET.port().owner(), Duration.ofSeconds(9))))),
                Optional.of(new NodeRemoved("there")))),
        whole(
            new LinkAck(
                5,
                9,
                8,
                7,
                6,
                0,
                EchoState.SEALED,
                4,
                none,
                List.of(),
                List.of(),
                Optional.of(new ProcLost(TARGET.port().owner().owner(), "was stopped", true)))),
        whole(
            new LinkAck(
                max,
                max,
                max,
                max,
                max,
                max,
                EchoState.DUE,
                max,
                List.of(1L, max),
                rejects,
                progress,
                Optional.empty())));
  }

  @ParameterizedTest
  @DisplayName("SY-1: a link message is unchanged by serialization, with either kind of buffer")
  @MethodSource("messages")
  void aMessageIsUnchangedBySerialization(LinkMessage message) throws NotSerializableException {
    String manifest = serializer.manifest(message);
    byte[] bytes = serializer.toBinary(message);
    ByteBuffer buffer = ByteBuffer.allocateDirect(256 * 1024);
    buffer.position(100); // as Artery does, after its own header
    serializer.toBinary(message, buffer);
    buffer.flip().position(100);

    assertSame(message, serializer.fromBinary(bytes, manifest));
    assertSame(message, serializer.fromBinary(buffer, manifest));
  }

  @Test
  @DisplayName("SY-7: the bytes of link messages change only together with their manifests")
  void theFormatIsFixed() {
    CRC32 checksum = new CRC32();
    Stream<LinkMessage> distinctFields =
        Stream.of(new FrameMessage(new Frame(1, 2, 3, 4, -9, 5, 6, 7, true, List.of()), ACK_TO));
    Stream.concat(distinctFields, messages()).map(serializer::toBinary).forEach(checksum::update);

    assertThat(serializer.identifier())
        .as("the identifier by which older nodes find this serializer. Keep it")
        .isEqualTo(7370619);
    assertThat(messages().map(serializer::manifest).distinct()).containsExactly("F4", "A4");
    assertThat(Long.toHexString(checksum.getValue()))
        .as(
            "the checksum of the samples. Older nodes can't read another format; put new data into the labels of the headers")
        .isEqualTo("683ada5f");
  }

  @Test
  void aFragmentIsCopiedOnlyOutOfABufferThatArteryReuses() throws NotSerializableException {
    Chunk fragment = new Fragment(1, 50, ByteBuffer.wrap(bytes(50)));
    LinkMessage sent =
        new FrameMessage(new Frame(1, 2, 1, 0, -9, 0, 1, 1, false, List.of(fragment)), "");
    String manifest = serializer.manifest(sent);
    byte[] wire = serializer.toBinary(sent);
    ByteBuffer pooled = ByteBuffer.allocateDirect(wire.length).put(wire).flip();

    FrameMessage fromPool = (FrameMessage) serializer.fromBinary(pooled, manifest);
    pooled.clear().put(new byte[wire.length]);
    FrameMessage fromArray = (FrameMessage) serializer.fromBinary(ByteBuffer.wrap(wire), manifest);

    assertSame(sent, fromPool);
    assertThat(((Fragment) fromArray.frame().chunks().get(0)).bytes().array()).isSameAs(wire);
  }

  private static void assertSame(LinkMessage expected, Object actual) {
    if (expected instanceof AckMessage) {
      assertThat(actual).isEqualTo(expected);
      return;
    }
    FrameMessage wanted = (FrameMessage) expected;
    FrameMessage got = (FrameMessage) actual;
    assertThat(got.ackTo()).isEqualTo(wanted.ackTo());
    assertThat(got.frame())
        .usingRecursiveComparison()
        .withEqualsForType(Slice::equals, Slice.class)
        .withEqualsForType(ByteBuffer::equals, ByteBuffer.class)
        .withEqualsForType(Arrays::equals, byte[].class)
        .isEqualTo(wanted.frame());
  }

  @ParameterizedTest
  @DisplayName("SY-7: a truncated link message is refused, wherever it is cut")
  @MethodSource("messages")
  void truncatedBytesAreRefused(LinkMessage message) {
    byte[] bytes = serializer.toBinary(message);
    int step = Math.max(1, bytes.length / 2000);
    for (int length = 0; length < bytes.length; length += step) {
      byte[] half = Arrays.copyOf(bytes, length);
      assertThatExceptionOfType(NotSerializableException.class)
          .isThrownBy(() -> serializer.fromBinary(half, serializer.manifest(message)));
    }
  }

  @ParameterizedTest
  @DisplayName("SY-7: garbled bytes cause a refusal or another message, but no other error")
  @MethodSource("messages")
  void garbledBytesAreRefusedOrRead(LinkMessage message) {
    long seed = 20261121;
    Random random = new Random(seed);
    byte[] bytes = serializer.toBinary(message);
    for (int round = 0; round < 3000; round++) {
      byte[] garbled = bytes.clone();
      for (int hits = random.nextInt(4); hits >= 0; hits--) {
        int reach = random.nextBoolean() ? garbled.length : Math.min(garbled.length, 200);
        garbled[random.nextInt(reach)] = (byte) (random.nextInt(3) == 0 ? -1 : random.nextInt());
      }
      try {
        assertThat(serializer.fromBinary(garbled, serializer.manifest(message))).isNotNull();
      } catch (NotSerializableException expected) {
        assertThat(expected).hasMessageStartingWith("corrupt link message: ");
      }
    }
  }

  @Test
  @DisplayName("SY-7: a message of a later version is refused, and the error names its manifest")
  void aMessageOfALaterVersionIsRefused() {
    byte[] bytes = serializer.toBinary(frames().findFirst().orElseThrow());

    assertThatExceptionOfType(NotSerializableException.class)
        .isThrownBy(() -> serializer.fromBinary(bytes, "F5"))
        .withMessage("unsupported link message version: manifest F5");
  }

  @Test
  @DisplayName("SY-7: a reason that the format has no place for does not cost the rest of its ack")
  void anyOtherReasonArrivesAsUnrecognized() throws NotSerializableException {
    byte[] bytes =
        serializer.toBinary(ack(List.of(new Reject(9, 1, new FailureCause.Overflow("full")))));

    assertThat(serializer.fromBinary(bytes, "A4"))
        .isEqualTo(ack(List.of(new Reject(9, 1, new FailureCause.Unrecognized()))));
  }

  @Test
  @DisplayName("SY-7: an unknown reason of a later version is refused")
  void aReasonOfALaterVersionIsRefused() {
    FailureCause why = new CannotDeserialize("here");
    byte[] bytes = serializer.toBinary(ack(List.of(new Reject(9, 1, why))));
    int kind = bytes.length - "here".length() - 2 - 3; // its length before, three fields after
    assertThat(bytes[kind]).isEqualTo((byte) 2);
    bytes[kind] = 99;

    assertThatExceptionOfType(NotSerializableException.class)
        .isThrownBy(() -> serializer.fromBinary(bytes, "A4"))
        .withMessageContaining("unsupported reason kind: 99");
  }

  @Test
  @DisplayName(
      "RT-5: an ack with many long errors fits into a frame, and a single error is not cut")
  void anAckWithManyLongErrorsFits() throws NotSerializableException {
    FailureCause why = new CannotDeserialize("x".repeat(500));
    List<Reject> many =
        LongStream.rangeClosed(1, 1000).mapToObj(number -> new Reject(9, number, why)).toList();

    byte[] bytes = serializer.toBinary(ack(many));

    assertThat(bytes.length).isLessThan(64 * 1024);
    AckMessage read = (AckMessage) serializer.fromBinary(bytes, "A4");
    assertThat(read.ack().rejects()).hasSize(1000);
    AckMessage one = ack(List.of(new Reject(9, 1, why)));
    assertThat(serializer.fromBinary(serializer.toBinary(one), "A4")).isEqualTo(one);
  }

  private static AckMessage ack(List<Reject> rejects) {
    return whole(
        new LinkAck(
            1, 1, 1, 1, 1, 0, EchoState.VALID, 1, List.of(), rejects, List.of(), Optional.empty()));
  }

  private static AckMessage whole(LinkAck ack) {
    return new AckMessage(ack, 0, true);
  }

  private static Optional<PayloadType> type(int serializerId, String manifest) {
    return Optional.of(new PayloadType(serializerId, manifest));
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }
}
