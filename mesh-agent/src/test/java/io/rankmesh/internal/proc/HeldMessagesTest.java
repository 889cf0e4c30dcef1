package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonCreator;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.proc.messaging.ProcMessaging;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage.StopAll;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.protocol.system.SystemMessage.Resolve;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages by name to the actor {@code worker} of a rank that has been stopped as planned. */
class HeldMessagesTest {
  private static final AtomicInteger WORLDS = new AtomicInteger();

  @AutoClose private static TestNode here;
  @AutoClose private static TestNode there;

  private final WorldId world = new WorldId("held-" + WORLDS.incrementAndGet());
  private final ProcId rank = world.proc(0);
  private final ActorId worker = rank.actor("worker", 0);
  private final ProcLost stopped = new ProcHealth.Restarting(Set.of("worker")).loss(rank);
  private final TestProbe<String> heard = here.probe(String.class);
  private final NodeProc sender = here.proc(world.proc(1).toString());
  private final ProcClient client = sender.client();

  record Unreadable(int number) implements MeshSerializable {
    @JsonCreator
    static Unreadable read(int number) {
      throw new IllegalStateException("not to be read");
    }
  }

  @BeforeAll
  static void startNodes() {
    here = new TestNode();
    there = new TestNode();
  }

  @Test
  @DisplayName("RT-14: only the inbox of a restartable actor is held, until its rank is lost")
  void returnsHeldMessagesWithTheCause() {
    client.send(worker, "1");
    client.send(rank.actor("other", 0), "other actor");
    client.send(worker.port(1), "other port");
    Resolve poll = reportTheStop();
    client.send(worker, "2");
    expectReturned(stopped, "other actor", "other port");

    ProcLost killed = new ProcLost(rank, "was killed by signal 9");
    poll.replyTo().tell(new NoSuchProc(NodeProc.EPOCH, rank, rank, Optional.of(killed)));

    expectReturned(killed, "1", "2");
  }

  @Test
  @DisplayName("RT-14: held messages reach the successor although their sender's proc has stopped")
  void outlivesItsSender() {
    client.send(worker, "1");
    Resolve poll = reportTheStop();
    CompletableFuture<Done> outcome = client.deliver(worker, "2");
    sender.agent.tell(new StopAll("a test"));
    heard.expectTerminated(sender.agent);

    NodeProc successor = there.proc(rank.toString(), 2);
    startWorker(successor);
    poll.replyTo().tell(successor.address());

    assertThat(heard.receiveSeveralMessages(2)).containsExactly("1", "2");
    Waiting.get(outcome);
  }

  @Test
  @DisplayName("RT-14: a held message that can't be deserialized here holds up no others")
  void returnsAnUnreadableMessage() {
    client.send(worker, new Unreadable(1));
    Resolve poll = reportTheStop();
    client.send(worker, "2");

    NodeProc successor = here.proc(rank.toString(), 2);
    startWorker(successor);
    poll.replyTo().tell(successor.address());

    assertThat(sender.returned.receiveMessage().reason()).isInstanceOf(CannotDeserialize.class);
    heard.expectMessage("2");
  }

  @Test
  @DisplayName("RT-14: a successor that has rejected a message lets no later one overtake it")
  void rejectsLaterMessagesToo() {
    NodeProc successor = new NodeProc(there, rank.toString(), ProcMode.JOINING, 2, false, "worker");
    successor.join();
    assertThat(post("1")).contains(new Restarting(worker));

    startWorker(successor);
    ((ProcMessaging) there.links.local(rank)).forget(worker);

    assertThat(post("2")).contains(new Restarting(worker));
  }

  @Test
  @DisplayName("PA-28: an expected actor that nobody spawns counts as missing after the timeout")
  void stopsExpectingAnActor() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT)) {
      NodeProc successor =
          new NodeProc(hasty, rank.toString(), ProcMode.JOINING, 2, false, "worker");
      successor.settle();
      assertThat(hasty.links.missing(worker.inbox(), 2)).isEqualTo(new Restarting(worker));

      successor.join();

      Waiting.until(
          "the timeout",
          () -> hasty.links.missing(worker.inbox(), 2).equals(new NoSuchName(worker)));
    }
  }

  @Test
  @DisplayName("RT-3: a proc subscribes to its routes again after a takeover")
  void resolvesAgainAfterATakeover() {
    NodeProc other = there.proc(rank.toString());
    sender.hears(other);
    Epoch next = new Epoch(2);

    sender.agent.tell(new ProcMessage.JoinAgain(next));
    sender
        .system
        .expectMessageClass(Join.class)
        .replyTo()
        .tell(new JoinReply.Joined(sender.id, next));

    sender.expectAsks(other);
  }

  /** Answers the sender's request for the address. Returns the first request of the hold. */
  private Resolve reportTheStop() {
    sender.system.expectMessageClass(Resolve.class);
    sender.agent.tell(new NoSuchProc(NodeProc.EPOCH, rank, rank, Optional.of(stopped)));
    return sender.system.expectMessageClass(Resolve.class);
  }

  private void startWorker(NodeProc proc) {
    proc.spawn(
        "worker",
        String.class,
        Behaviors.receiveMessage(
            text -> {
              heard.getRef().tell(text);
              return Behaviors.same();
            }));
  }

  /** Sends a message past the hold of this node. Returns why it has come back, if it has. */
  private Optional<UndeliverableReason> post(String text) {
    CompletableFuture<Optional<UndeliverableReason>> outcome = new CompletableFuture<>();
    Outgoing.Listener listener =
        new Outgoing.Listener() {
          @Override
          public void onBegun() {
            outcome.complete(Optional.empty());
          }

          @Override
          public void onReturned(Outgoing message, UndeliverableReason why) {
            outcome.complete(Optional.of(why));
          }
        };
    Payload payload = new PayloadCodec(here.kit.system()).encode(text);
    here.links
        .to(there.address())
        .post(new Outgoing(new Target(worker.inbox(), 2), payload, listener));
    return Waiting.get(outcome);
  }

  private void expectReturned(UndeliverableReason why, String... messages) {
    assertThat(sender.returned.receiveSeveralMessages(messages.length))
        .allMatch(returned -> returned.reason().equals(why))
        .map(Undeliverable::message)
        .containsExactly((Object[]) messages);
  }
}
