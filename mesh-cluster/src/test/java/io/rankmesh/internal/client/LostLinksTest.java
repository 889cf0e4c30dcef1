package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.lost;
import static io.rankmesh.internal.client.Events.rank;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.ProcJoined;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What the state of a world means for the links to the nodes of its procs. */
class LostLinksTest {
  private static final String NODE = "akka://mesh@127.0.0.1:1";
  private static final String OWN = "/system/mesh-proc";

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final Links links = Links.get(kit.system());
  private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(kit, Events.world());

  @BeforeEach
  void watchTheWorld() {
    controlPlane.world();
  }

  @Test
  @DisplayName("RT-5: messages to a killed proc are returned with the cause until it is replaced")
  void aKillClosesTheLink() {
    join(OWN, 1);

    controlPlane.publish(lost(0, KILLED));

    assertThat(get(post())).isEqualTo(new ProcLost(rank(0), "was killed by signal 9"));
    join(OWN, 2);
    assertThat(isClosed()).isFalse();
  }

  @Test
  @DisplayName("RT-5: the link to a host stays open when one of its procs is lost")
  void aSharedNodeOutlivesItsProc() {
    join("/system/mesh-host/train-0", 1);

    controlPlane.publish(lost(0, KILLED));
    controlPlane.publish(Events.stopped());

    assertThat(isClosed()).isFalse();
  }

  @Test
  @DisplayName("RT-5: the link to a proc stays open while the proc may return")
  void anUnreachableProcMayReturn() {
    join(OWN, 1);

    controlPlane.publish(new WorldEvent.ProcUnreachable(Events.rank(0), Events.UNREACHABLE));
    controlPlane.publish(lost(0, new ProcHealth.ConnectionFailure("it has not rejoined")));
    join(OWN, 1);

    assertThat(isClosed()).isFalse();
  }

  private void join(String path, long life) {
    ProcAddress agent = new ProcAddress(NODE + path);
    controlPlane.publish(
        new ProcJoined(rank(0), new Incarnation(life, life), NODE, 100, agent, Optional.empty()));
  }

  private CompletableFuture<FailureCause> post() {
    CompletableFuture<FailureCause> reason = new CompletableFuture<>();
    Target target = new Target(rank(0).actor("a", 0).inbox(), Target.ANY_INCARNATION);
    MessageEnvelope envelope =
        MessageEnvelope.of(
            Router.CLIENT, target.port(), Router.get(kit.system()).serialize("text"));
    links
        .to(NODE)
        .post(
            List.of(new Outgoing(envelope, target, returned -> reason.complete(returned.cause()))));
    return reason;
  }

  private boolean isClosed() {
    return get(links.report()).links().stream()
        .anyMatch(link -> link.state() == LinkStats.State.CLOSED);
  }
}
