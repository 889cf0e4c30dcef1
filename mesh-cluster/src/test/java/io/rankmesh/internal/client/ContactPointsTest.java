package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.NodeConfig;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.membership.ContactList;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** An attached application with two contacts, of which only one is running. */
class ContactPointsTest {
  private final int port = ReservedPorts.next();
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
  private final Queue<SnapshotFilter> received = new ConcurrentLinkedQueue<>();

  @AutoClose("shutdownTestKit")
  private final ActorTestKit client = ActorTestKit.create("client", config(0));

  @AutoClose("shutdownTestKit")
  private final ActorTestKit node = ActorTestKit.create("mesh", config(port));

  private static String address(int port) {
    return "akka://mesh@127.0.0.1:" + port;
  }

  private static Config config(int port) {
    return NodeConfig.detached().withAddress("127.0.0.1", port).load();
  }

  private SystemMessage.Snapshot request(String world) {
    return new SystemMessage.Snapshot(
        SnapshotFilter.world(new WorldId(world)), client.system().ignoreRef());
  }

  /** Akka would keep such a request for whichever mesh starts at the address. */
  @Test
  @DisplayName("a contact gets no request from before its first reply")
  void aContactGetsNoRequestBeforeItHasReplied() {
    ActorRef<SystemMessage> forwarder = forwardTwoRequests(ReservedPorts.next(), port);

    Waiting.until(
        "a request at the node",
        () -> {
          forwarder.tell(request("later"));
          return !received.isEmpty();
        });

    assertThat(received.peek()).isEqualTo(request("later").filter());
  }

  @Test
  @DisplayName("no message is dropped for a contact that has never replied")
  void aSlowContactKeepsTheMessages() {
    forwardTwoRequests(port, ReservedPorts.next());

    Waiting.untilAsserted(
        () ->
            assertThat(received)
                .containsExactly(request("first").filter(), request("second").filter()));
  }

  @Test
  @DisplayName("a client goes on with a node that it has learned of when all its seeds are gone")
  void followsTheControlPlaneToOtherAddresses() {
    ActorRef<SystemMessage> forwarder = forwardTwoRequests(ReservedPorts.next());

    forwarder.unsafeUpcast().tell(new ContactList.Contacts(List.of(address(port))));

    Waiting.until(
        "a request at the node",
        () -> {
          forwarder.tell(request("later"));
          return !received.isEmpty();
        });
  }

  /** Both requests precede any reply, and the first contact is overdue at the second. */
  private ActorRef<SystemMessage> forwardTwoRequests(int... ports) {
    node.system()
        .systemActorOf(
            Behaviors.<SystemMessage.Snapshot>receiveMessage(
                request -> {
                  received.add(request.filter());
                  return Behaviors.same();
                }),
            NodeActors.RECEPTIONIST,
            Props.empty());
    ContactPoints contacts =
        new ContactPoints(
            IntStream.of(ports).mapToObj(ContactPointsTest::address).toList(),
            () -> now.updateAndGet(before -> before.plusSeconds(2)));
    return client.spawn(
        Behaviors.setup(
            context -> {
              context.getSelf().tell(request("first"));
              context.getSelf().tell(request("second"));
              return contacts.behavior();
            }));
  }
}
