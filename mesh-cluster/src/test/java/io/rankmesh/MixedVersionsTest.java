package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.FeatureGate;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A cluster in which one node has an earlier revision of the protocol. */
class MixedVersionsTest {
  private static final int REVISION = 1000;

  @AutoClose
  private final Nodes nodes = new Nodes(Nodes.QUICK_RETRY + "mesh.protocol-revision = " + REVISION);

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private ActorSystem<Void> newer;
  private ActorSystem<Void> older;

  /** No catalog has this message, so no node can read it. */
  @JsonTypeName("system.teleport")
  record Teleport() implements ProtocolMessage {}

  @BeforeEach
  void start() {
    newer = nodes.control();
    Nodes.join(newer);
    older = nodes.client("mesh { protocol-revision = 0, release = 0.0.9 }");
    Nodes.join(newer, older);
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    root.addAppender(logged);
  }

  @AfterEach
  void stop() {
    root.detachAppender(logged);
  }

  private FeatureGate gate(ActorSystem<?> contact, int revision) {
    var client = new ControlPlaneClient(newer, contact.address().toString());
    return new FeatureGate(client, "teleporting", revision);
  }

  private static String textOf(ILoggingEvent event) {
    return event.getFormattedMessage()
        + " "
        + ThrowableProxyUtil.asString(event.getThrowableProxy());
  }

  private void awaitLog(String... parts) {
    Waiting.untilAsserted(
        () ->
            assertThat(logged.list).anySatisfy(event -> assertThat(textOf(event)).contains(parts)));
  }

  @Test
  @DisplayName("SY-17: a feature waits until the last older node has left, and names that node")
  void aFeatureWaitsForAllNodes() {
    String node = Addresses.hostAndPort(Nodes.address(older));
    get(gate(newer, 0).await(Waiting.LIMIT));
    assertThatThrownBy(() -> get(gate(older, REVISION).await(Duration.ZERO)))
        .isInstanceOf(MeshException.class)
        .hasMessageContainingAll("teleporting", node, "0.0.9");

    CompletableFuture<Void> open = gate(newer, REVISION).await(Waiting.LIMIT);
    awaitLog("teleporting", node, "0.0.9");
    assertThat(open).isNotDone();

    Nodes.leave(older);
    get(open);
  }

  @Test
  @DisplayName("SY-7: a node reports a message that it does not know, and handles the next one")
  void anUnknownMessageIsDropped() {
    new TypedSelection<Teleport>(newer, Nodes.address(older) + "/system/mesh-revisions")
        .tell(new Teleport());

    awaitLog("system.teleport", "newer Rankmesh");
    get(gate(older, 0).await(Waiting.LIMIT));
    assertThat(get(Mesh.get(older).snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }
}
