package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.messaging.MessagingAtRest;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import java.util.Optional;
import java.util.function.Consumer;

/** A node with procs that other nodes in this JVM can reach through Artery. */
final class TestNode implements AutoCloseable {
  /** Settings that return messages soon. Only for tests in which no message has to arrive. */
  static final String SHORT_TIMEOUT =
      "mesh.link { delivery-timeout = 100ms, advanced.echo-ttl = 40ms }, mesh.proc.advanced.retry-interval = 20ms";

  /** Settings for echoes that expire soon. Messages that miss one are resent, not returned. */
  static final String SHORT_ECHO_TTL = "mesh.link.advanced.echo-ttl = 400ms";

  /** Settings with which a node ends without closing its links, as if it had crashed. */
  static final String CRASHES = "akka.coordinated-shutdown.run-by-actor-system-terminate = off";

  /**
   * Akka quarantines the address of a node that has ended after this time, until a new node there
   * contacts the others. In a cluster it does so at once; a test node never does.
   */
  static final String LATE_QUARANTINE =
      "akka.remote.artery.advanced.shutdown-flush-timeout = %d ms"
          .formatted(Waiting.LIMIT.toMillis());

  /** A test reaches none of these deadlines, unless it overrides them. */
  private static final String DEFAULTS =
      """
      akka.actor.provider = remote
      akka.io.tcp.register-timeout = 1h
      akka.stream.materializer { creation-timeout = 1h, subscription-timeout.timeout = 1h }
      akka.remote.artery {
        transport = tcp
        canonical { hostname = "127.0.0.1", port = %d }
        bind.bind-timeout = 1h
        advanced {
          handshake-timeout = 1h
          tcp.connection-timeout = 1h
          shutdown-flush-timeout = 10ms
        }
      }
      mesh.link { delivery-timeout = 1h, advanced.echo-ttl = 2m }
      mesh.proc { start-actor-timeout = 1h, advanced { join-interval = 1h, retry-interval = 1h } }
      """;

  final ActorTestKit kit;
  final Links links;

  TestNode(String... settings) {
    this(ReservedPorts.next(), settings);
  }

  /** Starts a node at the port of one that has stopped. */
  TestNode(int port, String... settings) {
    String config = DEFAULTS.formatted(port) + String.join("\n", settings);
    this.kit = ActorTestKit.create("mesh", TestKits.patient(ConfigFactory.parseString(config)));
    this.links = Links.get(kit.system());
  }

  String address() {
    return kit.system().address().toString();
  }

  int port() {
    return (int) kit.system().address().port().get();
  }

  /** Returns the unique id that Akka has assigned to this node. */
  long uid() {
    return ((ExtendedActorSystem) Adapter.toClassic(kit.system())).uid();
  }

  NodeProc proc(String id) {
    return proc(id, 1);
  }

  /** Returns a proc that has joined a control plane, which is only a probe. */
  NodeProc proc(String id, long incarnation) {
    NodeProc proc = new NodeProc(this, id, ProcMode.JOINING, incarnation);
    proc.join();
    return proc;
  }

  /** Returns a proc that has this node to itself, like one with its own JVM. */
  NodeProc soleProc(String id) {
    NodeProc proc = new NodeProc(this, id, ProcMode.JOINING, 1, true, false);
    proc.join();
    return proc;
  }

  <T> TestProbe<T> probe(Class<T> type) {
    return kit.createTestProbe(type);
  }

  /** Returns a reference whose handler runs on the thread that sends a message to it. */
  <T> ActorRef<T> callback(Consumer<Object> handler) {
    ReplyRefs refs = Router.get(kit.system()).refs();
    String name = refs.newName();
    refs.open(name, handler);
    return refs.ref(name);
  }

  NodeLinks report() {
    return Waiting.get(links.report());
  }

  Optional<LinkStats> statsOf(TestNode peer) {
    return report().links().stream().filter(link -> link.peer().equals(peer.address())).findFirst();
  }

  /** Waits until each message that this node has sent was handled or returned. */
  void awaitOutcomes() {
    Waiting.untilAsserted(() ->
        assertThat(report().links())
            .allSatisfy(
                link -> assertThat(link.begun() + link.returnedCount()).isEqualTo(link.posted())));
  }

  /** Waits until this node keeps no message that it has sent, and no request. */
  void awaitRest() {
    Waiting.untilAsserted(() -> MessagingAtRest.assertOn(kit.system()));
  }

  /** Waits until this many messages are in mailboxes of the peer, and none is in transit. */
  void awaitInMailboxes(TestNode peer, int count) {
    Waiting.untilAsserted(() -> {
      LinkStats link = statsOf(peer).orElseThrow();
      assertThat(link.waiting()).isEqualTo(count);
      assertThat(link.begun() + link.returnedCount() + count).isEqualTo(link.posted());
    });
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
