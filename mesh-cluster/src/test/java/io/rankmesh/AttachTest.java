package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application outside the cluster, with an ActorSystem of its own. */
class AttachTest {
  private static final Queue<ClusterEvent.MemberEvent> MEMBERSHIP = new ConcurrentLinkedQueue<>();
  private static final String NOBODY = "akka://mesh@127.0.0.1:1";
  @AutoClose private static LocalMesh local;

  private final Outside outside = new Outside();

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
    Waiting.untilAsserted(
        () -> assertThat(get(local.mesh().snapshot(SnapshotFilter.all())).idleHosts()).hasSize(1));
    Cluster.get(local.system())
        .subscriptions()
        .tell(
            Subscribe.create(
                local.system().systemActorOf(recorder(), "membership", Props.empty()),
                ClusterEvent.MemberEvent.class));
  }

  @AfterEach
  void noClientWasEverAMember() {
    outside.close();
    Cluster cluster = Cluster.get(local.system());
    assertThat(cluster.state().getMembers()).containsExactly(cluster.selfMember());
    assertThat(MEMBERSHIP)
        .extracting(event -> event.member().address())
        .allMatch(cluster.selfMember().address()::equals);
  }

  @ParameterizedTest
  @ValueSource(strings = {"remote", "cluster"})
  @DisplayName("an application outside the cluster creates a world, spawns, gathers and stops")
  void anOutsideApplicationUsesTheMesh(String provider) {
    Mesh mesh = attach(outside.client(provider));

    World world = get(mesh.createWorld(WorldSpec.named("outside").withShape("slot=3")));
    ActorMesh<Echo.Command> echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    Echo.castEach(echo, rank -> new Echo.Remember("rank " + rank));
    Gathered<Echo.Heard> heard = get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather());

    assertThat(heard.valuesOrThrow().get(2)).isEqualTo(new Echo.Heard(2, List.of("rank 2")));
    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds())
        .singleElement()
        .satisfies(seen -> assertThat(seen.procs()).hasSize(3));
    assertThat(get(mesh.stop(world.id())).actorsStopped()).hasSize(3);
    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }

  @Test
  void localhostReachesANodeThatListensAsTheLoopbackAddress() {
    String contact = local.mesh().address().replace("127.0.0.1", "localhost");

    Mesh mesh = get(Mesh.attach(outside.client("remote"), List.of(contact)));

    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).isNotNull();
  }

  @Test
  @DisplayName(
      "an attached application receives the failure of a terminated"
          + " member immediately, with its cause")
  void anEndedMemberFailsWithItsCause() {
    World world = get(attach(outside.client("remote")).createWorld(WorldSpec.named("throws")));
    ActorMesh<Echo.Command> echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    echo.cast(new Echo.Throw());

    Gathered<Echo.Heard> heard = get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather());

    assertThat(heard.failures())
        .containsExactly("throws[0].echo[0]: failed: java.lang.IllegalStateException: told to");
    get(world.stop());
  }

  @Test
  @DisplayName("SA-22: open requests fail when the ActorSystem of the application terminates")
  void requestsFailWhenTheActorSystemTerminates() {
    ActorSystem<Void> client = outside.client("remote");
    Mesh mesh = attach(client);
    World world = get(mesh.createWorld(WorldSpec.named("left").withShape("slot=1")));
    OwnedActorMesh<Echo.Command> echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    var gathered =
        echo.ask(Echo.Heard.class, Echo.StaySilent::new).withTimeout(Duration.ofHours(1)).gather();
    var created = mesh.createWorld(WorldSpec.named("toolarge").withShape("host=99,slot=1"));
    Waiting.untilAsserted(
        () -> assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).hasSize(2));

    var failure = echo.whenFailed();
    client.terminate();

    for (var request : List.of(gathered, created, failure, mesh.whenTerminated())) {
      assertThatThrownBy(() -> get(request))
          .isInstanceOf(MeshException.class)
          .hasMessageContaining("was terminated");
    }
    get(local.mesh().stop(new WorldId("left"), new WorldId("toolarge")));
  }

  @Test
  @DisplayName("AM-3: an attached application casts to slices in order and receives returned casts")
  void castsFromOutside() {
    Mesh mesh = attach(outside.client("remote"));
    World world = get(mesh.createWorld(WorldSpec.named("slices").withShape("slot=4")));
    ActorMesh<Echo.Command> echo = get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    ActorMesh<Echo.Command> nobody = world.actors("nobody", Echo.Command.class);
    CompletableFuture<Undeliverable> returned = new CompletableFuture<>();
    nobody = nobody.withReturnHandler(returned::complete);

    echo.cast(new Echo.Remember("all"));
    echo.slice("slot", Selection.range(1, 4, 2)).cast(new Echo.Remember("odd"));
    nobody.slice("slot", 2).cast(new Echo.Remember("lost"));

    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values())
        .extracting(Echo.Heard::texts)
        .containsExactly(
            List.of("all"), List.of("all", "odd"), List.of("all"), List.of("all", "odd"));
    assertThat(get(returned).destination().owner()).hasToString("slices[2].nobody[0]");
    get(world.stop());
  }

  @Test
  @Tag("slow")
  @DisplayName("SA-8: a snapshot larger than one message arrives complete")
  void receivesALargeSnapshot() {
    Mesh mesh = attach(outside.client("remote"));
    World world = get(mesh.createWorld(WorldSpec.named("large").withShape("slot=1500")));

    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds().get(0).procs()).hasSize(1500);
    assertThat(get(world.stop()).stopped()).hasSize(1500);
  }

  @Test
  @DisplayName("an application finds a LIVE world of another user and spawns actors on it")
  void findsAWorldThatIsLive() {
    get(local.mesh().createWorld(WorldSpec.named("theirs").withShape("slot=2")));
    Mesh mesh = attach(outside.client("remote"));

    World world = get(mesh.world(new WorldId("theirs")));

    assertThat(get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1))).shape().size())
        .isEqualTo(2);
    assertThatThrownBy(() -> get(mesh.world(new WorldId("ours"))))
        .isInstanceOf(MeshException.class)
        .hasMessage("world ours: there is no such world; existing worlds: theirs");
    get(world.stop());
  }

  @Test
  @DisplayName("SA-22: a world that is not LIVE is refused, and the error lists its missing ranks")
  void refusesAWorldThatIsNotLive() {
    Mesh mesh = attach(outside.client("remote"));
    get(mesh.requestWorld(WorldSpec.named("short").withShape("host=2,slot=1")));

    assertThatThrownBy(() -> get(mesh.world(new WorldId("short"))))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world short: it is UNHEALTHY, not LIVE; ")
        .hasMessageContaining("short[1]: waiting for a host");
    assertThatThrownBy(() -> get(mesh.requestWorld(WorldSpec.named("short"))))
        .isInstanceOf(MeshException.class)
        .hasMessage(
            "world short: it already exists; choose another name, or stop it if nothing uses it");
    get(mesh.stop(new WorldId("short")));
  }

  @Test
  @DisplayName("an application is attached if one of its contacts replies")
  void attachesIfOneContactAnswers() {
    ActorSystem<Void> client = outside.client("remote");

    Mesh mesh = get(Mesh.attach(client, List.of(NOBODY, local.mesh().address())));

    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).isEmpty();
    assertThat(mesh.address()).startsWith("akka://outside@127.0.0.1:");
    assertThat(mesh.whenTerminated().toCompletableFuture()).isNotDone();
  }

  @Test
  @DisplayName("the error lists all contacts and the reason if none of them replies")
  void namesTheContactsThatDoNotAnswer() {
    ActorSystem<Void> client = outside.client("remote", "mesh.client.attach-timeout = 300ms");

    assertThatThrownBy(() -> get(Mesh.attach(client, List.of(NOBODY, "akka://mesh@127.0.0.1:2"))))
        .isInstanceOf(MeshException.class)
        .hasMessage(
            "no mesh responds at akka://mesh@127.0.0.1:1 or akka://mesh@127.0.0.1:2, where nothing listens yet; start `mesh system` there, or correct the address");
  }

  @ParameterizedTest
  @ValueSource(strings = {"akka://other@localhost:", "akka://other@127.0.0.1:"})
  @Tag("faults")
  @DisplayName("the error has the right address if the contact is another name of its node")
  void findsTheAddressOfAContactWithAnotherName(String otherName) {
    String address = local.mesh().address();
    String contact = otherName + address.replaceAll(".*:", "");
    ActorSystem<Void> client = outside.client("remote", "mesh.client.attach-timeout = 300ms");

    String expected =
        "no mesh responds at " + contact + ", whose node has a different address; use " + address;
    Waiting.until( // a busy node may not answer in time, which the error can't explain
        "the error '" + expected + "'",
        () ->
            catchThrowableOfType(
                    MeshException.class, () -> get(Mesh.attach(client, List.of(contact))))
                .getMessage()
                .equals(expected));
  }

  @Test
  @Tag("faults")
  @DisplayName("the error describes a contact that is another program, or silent")
  void describesContactsThatAreNoNodes() throws IOException {
    ActorSystem<Void> client = outside.client("remote", "mesh.client.attach-timeout = 300ms");
    try (ServerSocket silent = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
        ServerSocket closing = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      Thread closer = new Thread(() -> closeAll(closing));
      closer.start();

      String first = "akka://mesh@127.0.0.1:" + silent.getLocalPort();
      String second = "akka://mesh@127.0.0.1:" + closing.getLocalPort();
      assertThatThrownBy(() -> get(Mesh.attach(client, List.of(first, second))))
          .hasMessageStartingWith(
              "no mesh responds at " + first + ", which does not respond; a seed")
          .hasMessageContaining(
              "; or "
                  + second
                  + ", which accepts only connections with TLS, or is not a mesh node");
    }
  }

  @Test
  @DisplayName(
      "SY-7: an application of another protocol is refused, and the error has both versions")
  void refusesAnotherVersion() {
    ActorSystem<Void> client =
        outside.client(
            "remote",
            "mesh.release = 9.9.0-SNAPSHOT",
            "mesh.commit = abc123",
            "mesh.protocol = 99");
    MeshVersion own = MeshVersion.of(local.system().settings().config());

    assertThatThrownBy(() -> attach(client))
        .isInstanceOf(MeshException.class)
        .hasMessageContainingAll(
            local.mesh().address() + " has " + own, "9.9.0-SNAPSHOT of commit abc123");
  }

  /** Closes each connection until the server is closed. */
  private static void closeAll(ServerSocket server) {
    try {
      while (true) {
        server.accept().close();
      }
    } catch (IOException closed) {
      // The test has closed the server socket.
    }
  }

  @Test
  @DisplayName(
      "an ActorSystem without remoting is refused, and the error names the setting to " + "change")
  void refusesAnActorSystemWithoutRemoting() {
    ActorSystem<Void> client = outside.client("local");

    assertThatThrownBy(() -> attach(client))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("akka.actor.provider = local")
        .hasMessageContaining("remote");
  }

  @ParameterizedTest
  @ValueSource(strings = {"gar:bage", "akka://mesh", "25520", ""})
  @DisplayName("an invalid contact address is refused, and the error contains the address")
  void refusesAnInvalidContactAddress(String contact) {
    assertThatThrownBy(() -> get(Mesh.attach(outside.client("remote"), List.of(contact))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "attach: a contact must look like 127.0.0.1:25520 or akka://mesh@127.0.0.1:25520, was "
                + contact);
  }

  @Test
  @DisplayName("contacts that reply at the same time yield one client")
  void createsOneClient() {
    ActorSystem<Void> client = outside.client("remote");
    int attachments = 10;

    for (int i = 0; i < attachments; i++) {
      get(Mesh.attach(client, Collections.nCopies(8, local.mesh().address())));
    }

    assertThat(client.printTree().lines().filter(line -> line.contains("-> mesh-contacts-")))
        .hasSize(attachments);
    Waiting.untilAsserted(() ->
        assertThat(
                client
                    .printTree()
                    .lines()
                    .filter(line -> line.matches(".*-> mesh-(lifetime|ask-).*")))
            .as("the actors that the attempts have left")
            .singleElement()
            .asString()
            .contains("mesh-lifetime"));
  }

  private static Behavior<ClusterEvent.MemberEvent> recorder() {
    return Behaviors.receiveMessage(event -> {
      MEMBERSHIP.add(event);
      return Behaviors.same();
    });
  }

  private static Mesh attach(ActorSystem<Void> client) {
    return get(Mesh.attach(client, List.of(local.mesh().address())));
  }
}
