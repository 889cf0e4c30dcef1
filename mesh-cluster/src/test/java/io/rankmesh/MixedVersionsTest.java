package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.FeatureGate;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.wire.MessageCatalog;
import io.rankmesh.internal.wire.ProtocolCatalog;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  /** Lacks the requests to the control plane, some of which it passes on to its recorders. */
  public static final class SmallerCatalog implements MessageCatalog {
    @Override
    public List<Class<?>> classes() {
      return new ProtocolCatalog()
          .classes().stream().filter(type -> type != SystemMessage.class).toList();
    }
  }

  @BeforeEach
  void start() {
    newer = nodes.control();
    Nodes.join(newer);
    older =
        nodes.client(
            "mesh { protocol-revision = 0, release = 0.0.9 }",
            "mesh.message-catalogs.protocol = \"%s\"".formatted(SmallerCatalog.class.getName()));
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
    Waiting.untilAsserted(() ->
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

  @Test
  @DisplayName("SY-7: a subscriber that can't read a notification still gets the later updates")
  void anUnknownNotificationEndsNoSubscription() {
    Mesh mesh = Mesh.get(newer);
    get(mesh.snapshot(SnapshotFilter.all()));
    TestProbe<Notification> subscriber = TestProbe.create(older);
    ActorRef<Notification> remote =
        ActorRefResolver.get(newer)
            .resolveActorRef(ActorRefResolver.get(older).toSerializationFormat(subscriber.ref()));
    var controlPlane = NodeActors.receptionist(newer, Nodes.address(newer));
    controlPlane.tell(
        new SystemMessage.Subscribe(SnapshotFilter.all(), true, 1, Optional.empty(), remote));
    subscriber.expectMessageClass(WorldUpdate.State.class, Waiting.LIMIT);

    controlPlane.tell(new SystemMessage.MarkFailed("job", new WorldCause.JobFailed("why")));
    Waiting.untilAsserted(() ->
        assertThat(get(Links.get(newer).report()).links())
            .anyMatch(link -> !link.returned().isEmpty()));
    get(mesh.requestWorld(WorldSpec.named("later").withShape("rank=1")));

    subscriber.fishForMessage(
        Waiting.LIMIT,
        message ->
            message instanceof WorldUpdate.Next
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());
  }
}
