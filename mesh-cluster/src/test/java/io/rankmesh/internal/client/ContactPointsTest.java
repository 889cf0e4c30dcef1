package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.NodeConfig;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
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

/** An attached application with two contacts, neither of which is running. */
class ContactPointsTest {
  private final int latePort = ReservedPorts.next();
  private final List<String> addresses = List.of(address(ReservedPorts.next()), address(latePort));
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);

  /** Its clock jumps once, after the first request. */
  private final ContactPoints contacts =
      new ContactPoints(addresses, () -> now.getAndSet(Instant.EPOCH.plusSeconds(2)));

  @AutoClose("shutdownTestKit")
  private final ActorTestKit client = ActorTestKit.create("client", config(0));

  @AutoClose("shutdownTestKit")
  private ActorTestKit lateNode;

  private final ActorRef<SystemSnapshot> replyTo = client.system().ignoreRef();

  private static String address(int port) {
    return "akka://mesh@127.0.0.1:" + port;
  }

  private static Config config(int port) {
    return NodeConfig.detached().withAddress("127.0.0.1", port).load();
  }

  private static SnapshotFilter filter(String world) {
    return SnapshotFilter.world(new WorldId(world));
  }

  @Test
  @DisplayName("a contact that starts late gets no request from before its start")
  void aLateContactGetsNoOldRequest() {
    ActorRef<SystemMessage> forwarder = client.spawn(contacts.behavior());
    forwarder.tell(new SystemMessage.Snapshot(filter("old"), replyTo));
    forwarder.tell(new SystemMessage.Snapshot(filter("old"), replyTo));
    Waiting.until("the failover", () -> contacts.current().equals(addresses.get(1)));

    CompletableFuture<SnapshotFilter> first = startLateNode();
    Waiting.until(
        "a request at the late node",
        () -> {
          forwarder.tell(new SystemMessage.Snapshot(filter("new"), replyTo));
          return first.isDone();
        });

    assertThat(first.join()).isEqualTo(filter("new"));
  }

  /** Returns the filter of the first request that the node receives. */
  private CompletableFuture<SnapshotFilter> startLateNode() {
    CompletableFuture<SnapshotFilter> first = new CompletableFuture<>();
    lateNode = ActorTestKit.create("mesh", config(latePort));
    lateNode
        .system()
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
