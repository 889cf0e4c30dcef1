package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.NodeConfig;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** An attached application with two contacts, of which only the second is running. */
class ContactPointsTest {
  private final int port = ReservedPorts.next();
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);

  /** Its clock jumps once, after the first request. */
  private final ContactPoints contacts =
      new ContactPoints(
          List.of(address(ReservedPorts.next()), address(port)),
          () -> now.getAndSet(Instant.EPOCH.plusSeconds(2)));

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
    CompletableFuture<SnapshotFilter> first = firstRequestAtTheNode();

    ActorRef<SystemMessage> forwarder =
        client.spawn(
            Behaviors.setup(
                context -> {
                  // Both are in the mailbox before any reply. The second causes the failover.
                  context.getSelf().tell(request("old"));
                  context.getSelf().tell(request("old"));
                  return contacts.behavior();
                }));
    Waiting.until("the failover", () -> contacts.current().equals(address(port)));
    Waiting.until(
        "a request at the node",
        () -> {
          forwarder.tell(request("new"));
          return first.isDone();
        });

    assertThat(first.join()).isEqualTo(request("new").filter());
  }

  private CompletableFuture<SnapshotFilter> firstRequestAtTheNode() {
    CompletableFuture<SnapshotFilter> first = new CompletableFuture<>();
    node.system()
        .systemActorOf(
            Behaviors.<SystemMessage.Snapshot>receiveMessage(
                request -> {
                  first.complete(request.filter());
                  return Behaviors.same();
                }),
            NodeActors.RECEPTIONIST,
            Props.empty());
    return first;
  }
}
