package io.rankmesh.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import io.rankmesh.internal.link.core.LinkAck.Progress;
import io.rankmesh.internal.link.core.LinkAck.Reject;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Sender;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Artery drops a message that exceeds its frame, and would drop each repetition. */
class LinkMessageTest {
  private static final int SMALLEST_FRAME = 32 * 1024;
  private static final int ARTERY_HEADER = 1024;
  private static final ActorId ACTOR = ActorId.parse("w[0]." + "a".repeat(100) + "[0]");

  private final LinkSerializer serializer = new LinkSerializer(null);

  private void assertFits(LinkMessage message) {
    assertThat(serializer.toBinary(message).length).isLessThan(SMALLEST_FRAME - ARTERY_HEADER);
  }

  /** Returns an ack with this many rejects, closed ports and open ports. */
  private static LinkAck ack(long number, int count, FailureCause why) {
    List<Reject> rejects = IntStream.range(0, count).mapToObj(i -> new Reject(i, i, why)).toList();
    List<Progress> progress = new ArrayList<>();
    for (int i = 0; i < 2 * count; i++) {
      progress.add(
          new Progress(i, 1, i / count, Optional.of(why).filter(any -> progress.size() >= count)));
    }
    return new LinkAck(
        1,
        1,
        number,
        1,
        1,
        0,
        EchoState.VALID,
        1,
        List.of(7L),
        rejects,
        progress,
        Optional.empty());
  }

  private static List<LinkAck> join(List<AckMessage> parts) {
    AckMessage.Joiner joiner = new AckMessage.Joiner();
    return parts.stream().flatMap(part -> joiner.add(part).stream()).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 64, 1000})
  @DisplayName("RT-5: an ack of any size travels in parts that fit into a frame")
  void anAckTravelsInParts(int count) {
    for (FailureCause why :
        List.of(new NoSuchName(ACTOR), new CannotDeserialize("\u20ac".repeat(5000)))) {
      LinkAck ack = ack(1, count, why);

      List<AckMessage> parts = AckMessage.of(ack);

      parts.forEach(this::assertFits);
      assertThat(join(parts)).containsExactly(ack);
    }
  }

  @Test
  @DisplayName("RT-5: an ack that has lost a part has no effect, and the next one has")
  void anIncompleteAckIsLost() {
    List<LinkAck> acks =
        IntStream.range(0, 3).mapToObj(i -> ack(i, 1000, new NoSuchName(ACTOR))).toList();
    List<AckMessage> all = acks.stream().flatMap(ack -> AckMessage.of(ack).stream()).toList();
    int each = all.size() / 3;
    for (int lost = 0; lost < each; lost++) {
      List<AckMessage> parts = new ArrayList<>(all);
      parts.remove(lost);
      assertThat(join(parts)).isEqualTo(acks.subList(1, 3));

      parts.subList(lost, lost + each - 1).clear(); // the rest of the second ack would fit
      assertThat(join(parts))
          .endsWith(acks.get(2))
          .doesNotContain(acks.get(0))
          .hasSize(lost == 0 ? 2 : 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sender", "shape", "caller", "slot", "ask"})
  @DisplayName("RT-5: a frame of small messages fits, however long a name in their heads is")
  void aFrameWithLongNamesFits(String longName) {
    LinkSettings limits =
        Links.settings(
            ConfigFactory.parseString("akka.remote.artery.advanced.maximum-frame-size = 32 KiB")
                .withFallback(ConfigFactory.load()));
    Sender sender = new Sender("there", 1, limits, 1, 0);
    MessageBody body =
        MessageBody.serialized(Object.class, new Payload(1, "", new byte[1]), same -> same);
    Target target = new Target(ACTOR.inbox(), Target.ANY_INCARNATION);
    for (int i = 0; i < 1000; i++) {
      UnaryOperator<String> name = what -> what.equals(longName) ? what.repeat(300) : what;
      ReplyAddress caller =
          new ReplyAddress(
              name.apply("caller"),
              "a" + i,
              Optional.of(name.apply("slot")),
              false,
              0,
              Duration.ofSeconds(1),
              false);
      Headers headers =
          new Headers(
              Labels.none(),
              Optional.of(Slice.parse(name.apply("shape") + "=2")),
              Optional.of(caller),
              Optional.of(name.apply("ask")));
      ActorId from = ACTOR.owner().actor(name.apply("sender"), i);
      MessageEnvelope envelope = new MessageEnvelope(from, target.port(), body, headers);
      sender.post(new Outgoing(envelope, target, returned -> {}), 0);
    }

    Frame frame = sender.frame(0);

    assertThat(frame.chunks()).hasSizeGreaterThan(2);
    assertFits(new FrameMessage(frame, ""));
  }
}
