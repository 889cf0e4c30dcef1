package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.membership.ContactList;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** An attached application whose contacts are not all running. */
class ContactPointsTest {
  private final int port = ReservedPorts.next();
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
  private final Queue<SnapshotFilter> received = new ConcurrentLinkedQueue<>();
  private Duration tick = Duration.ofSeconds(2);
  private Optional<AddressSource> source = Optional.empty();

  @AutoClose("shutdownTestKit")
  private final ActorTestKit client =
      ActorTestKit.create(
          "client",
          ConfigFactory.parseString(
                  "akka.discovery.config.services.mesh.endpoints = [{host = 127.0.0.1}]")
              .withFallback(config(0)));

  @AutoClose("shutdownTestKit")
  private final ActorTestKit node =
      ActorTestKit.create(
          "mesh", NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress("127.0.0.1", port).load());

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
    ActorRef<ContactPoints.Command> forwarder = forwardTwoRequests(ReservedPorts.next(), port);

    Waiting.until(
        "a request at the node",
        () -> {
          forwarder.tell(new ContactPoints.Forward(request("later")));
          return !received.isEmpty();
        });

    assertThat(received.peek()).isEqualTo(request("later").filter());
  }

  @Test
  @DisplayName("no message is dropped for a contact that has never replied")
  void aSlowContactKeepsTheMessages() {
    forwardTwoRequests(port, ReservedPorts.next());

    Waiting.untilAsserted(() ->
        assertThat(received)
            .containsExactly(request("first").filter(), request("second").filter()));
  }

  @Test
  @DisplayName("a client goes on with a node that it has learned of when all its seeds are gone")
  void followsTheControlPlaneToOtherAddresses() {
    ActorRef<ContactPoints.Command> forwarder = forwardTwoRequests(ReservedPorts.next());

    forwarder.unsafeUpcast().tell(new ContactList.Contacts(List.of(address(port)), List.of()));

    Waiting.until(
        "a request at the node",
        () -> {
          forwarder.tell(new ContactPoints.Forward(request("later")));
          return !received.isEmpty();
        });
  }

  @Test
  @DisplayName("SY-11: a client looks its source up again when all its contacts are gone")
  void findsNewNodesInItsSource() {
    source = Optional.of(AddressSource.parse("config:mesh:" + port));

    refreshUntilARequestArrives(forwardTwoRequests(ReservedPorts.next()));
  }

  @Test
  @DisplayName("SY-11: a client without a source asks the hosts when all its contacts are gone")
  void findsNewNodesThroughAHost() {
    int gone = ReservedPorts.next();
    ActorRef<ContactPoints.Command> forwarder = forwardTwoRequests(gone);

    forwarder
        .unsafeUpcast()
        .tell(new ContactList.Contacts(List.of(address(gone)), List.of(formCluster())));

    refreshUntilARequestArrives(forwarder);
  }

  @Test
  @DisplayName("a node at the address of a former host does not lead a client to its own mesh")
  void onlyTheListedHostReplies() {
    ClusterNode host = formCluster();
    TestProbe<ContactList.Contacts> stranger = client.createTestProbe();
    TestProbe<ContactList.Contacts> own = client.createTestProbe();

    ContactList.ask(
        client.system(), new ClusterNode(host.address(), host.uid() + 1), stranger.ref());
    ContactList.ask(client.system(), host, own.ref());

    assertThat(own.receiveMessage().nodes()).containsExactly(address(port));
    stranger.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("a client leaves a contact that responds, but does not reach the control plane")
  void leavesAContactThatIsCutOff() {
    int other = ReservedPorts.next();
    ActorTestKit cutOff =
        ActorTestKit.create(
            "mesh", NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress("127.0.0.1", other).load());
    try {
      ContactList.start(cutOff.system());
      formCluster();
      tick = Duration.ZERO; // no contact is ever overdue

      refreshUntilARequestArrives(forwardTwoRequests(other, port));
    } finally {
      cutOff.shutdownTestKit();
    }
  }

  private ClusterNode formCluster() {
    Cluster cluster = Cluster.get(node.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    Waiting.until("the node is up", () -> cluster.selfMember().status() == MemberStatus.up());
    ContactList.start(node.system());
    return new ClusterNode(address(port), cluster.selfMember().uniqueAddress().longUid());
  }

  private void refreshUntilARequestArrives(ActorRef<ContactPoints.Command> forwarder) {
    Waiting.until(
        "a request at the node",
        () -> {
          forwarder.tell(new ContactPoints.Refresh());
          forwarder.tell(new ContactPoints.Forward(request("later")));
          return !received.isEmpty();
        });
  }

  /** Both requests precede any reply, and the first contact is overdue at the second. */
  private ActorRef<ContactPoints.Command> forwardTwoRequests(int... ports) {
    node.system()
        .systemActorOf(
            Behaviors.<SystemMessage.Snapshot>receiveMessage(request -> {
              received.add(request.filter());
              return Behaviors.same();
            }),
            NodeActors.RECEPTIONIST,
            Props.empty());
    ContactPoints contacts =
        new ContactPoints(
            IntStream.of(ports).mapToObj(ContactPointsTest::address).toList(),
            source,
            () -> now.updateAndGet(before -> before.plus(tick)));
    return client.spawn(
        Behaviors.setup(context -> {
          context.getSelf().tell(new ContactPoints.Forward(request("first")));
          context.getSelf().tell(new ContactPoints.Forward(request("second")));
          return contacts.behavior();
        }));
  }
}
