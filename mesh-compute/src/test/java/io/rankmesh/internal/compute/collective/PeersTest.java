package io.rankmesh.internal.compute.collective;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.compute.transport.Connections;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testkit.TestRank;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PeersTest {
  private static final ActorTestKit KIT = TestKits.create();
  private final List<Integer> received = new ArrayList<>();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  @DisplayName("CO-14: a rank that has heard from a peer refuses the peer's other incarnations")
  void acceptsOneIncarnationOfAPeer() {
    Peers rank = open();

    assertThat(rank.receive(11, packet(1), Optional.empty())).isNotNull();
    assertThat(rank.receive(13, packet(2), Optional.empty())).isNull();
    assertThat(rank.receive(11, packet(3), Optional.empty())).isNotNull();
    assertThat(received).containsExactly(1, 3);
  }

  @Test
  @DisplayName("CO-14: a rank that has heard from a peer sends nothing to the peer's successor")
  void sendsToOneIncarnationOfAPeer() {
    Peers rank = open();
    rank.receive(11, packet(1), Optional.empty());
    long successor = Connections.get(KIT.system()).register((sender, bytes, elements) -> bytes);
    rank.use(LocationTable.of(List.of(rank.location(false), new Location("", successor))));
    CompletableFuture<Optional<Peers.Loss>> loss = new CompletableFuture<>();

    rank.send(1, new Packet(packet(2), Optional.empty()), loss::complete);

    assertThat(get(loss).orElseThrow().fault().text()).contains("was restarted");
    assertThat(rank.receive(11, packet(3), Optional.empty()))
        .as("late data of the lost peer")
        .isNull();
  }

  @Test
  @DisplayName("CO-14: data for an attempt that has ended reaches neither it nor the next one")
  void refusesDataForAnEarlierAttempt() {
    Peers earlier = open();
    earlier.close();
    open();

    assertThat(Connections.get(KIT.system()).receiver(earlier.location(false).id())).isNull();
    assertThat(earlier.receive(11, packet(1), Optional.empty())).isNull();
    assertThat(received).isEmpty();
  }

  @Test
  @DisplayName("CO-14: an attempt that has ended sends no more data")
  void sendsNothingAfterItsEnd() {
    Peers ended = open();
    ended.use(LocationTable.of(List.of(ended.location(false), open().location(false))));
    ended.close();
    CompletableFuture<Optional<Peers.Loss>> loss = new CompletableFuture<>();

    ended.send(1, new Packet(packet(1), Optional.empty()), loss::complete);

    assertThat(get(loss)).isPresent();
    assertThat(received).isEmpty();
  }

  @Test
  @DisplayName("a peer on an unreachable node is looked up until the timeout, and others twice")
  void aLookupOutlastsAnOutage() {
    Throwable outage = returned(new FailureCause.NodeUnreachable("node"));
    Throwable loss = returned(new FailureCause.NodeRemoved("node"));

    assertThat(Peers.givesUpLookup(outage, true, false)).isFalse();
    assertThat(Peers.givesUpLookup(outage, true, true)).isTrue();
    assertThat(Peers.givesUpLookup(loss, false, false)).isFalse();
    assertThat(Peers.givesUpLookup(loss, true, false)).isTrue();
  }

  private static Throwable returned(FailureCause cause) {
    MessageEnvelope lookup =
        MessageEnvelope.of(Router.CLIENT, Router.CLIENT.inbox(), MessageBody.of("lookup"));
    return new UndeliverableException(List.of(new ReturnedMessage(lookup, cause)));
  }

  private Peers open() {
    Peers rank =
        new Peers(
            KIT.system(),
            TestRank.of("slot=2", 0).context(),
            "job",
            packet -> received.add(packet.read().number()));
    rank.open();
    return rank;
  }

  private static byte[] packet(int number) {
    return Packet.of(new Packet.Stream(1, "", 0), number, "send", Body.of(ByteBuffer.allocate(0)))
        .bytes();
  }
}
