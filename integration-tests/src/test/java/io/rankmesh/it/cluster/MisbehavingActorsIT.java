package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Ownership;
import io.rankmesh.Reply;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.it.Client;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.misbehaving.Misbehaving;
import io.rankmesh.it.misbehaving.Misbehaving.Go;
import io.rankmesh.it.misbehaving.Misbehaving.None;
import io.rankmesh.it.misbehaving.Misbehaving.Order;
import io.rankmesh.it.misbehaving.Misbehaving.Ping;
import io.rankmesh.it.misbehaving.Misbehaving.Pong;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Misbehaving actors on rank 1 of a world with two ranks, in the host's JVM and in separate JVMs.
 * The agents and siblings keep answering, users see the cause of each failure, and no process is
 * left.
 */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MisbehavingActorsIT {
  private static RunningMesh mesh;
  private static Client client;

  private World world;
  private ActorMesh<Order> good;

  @BeforeAll
  static void start() {
    mesh =
        RunningMesh.withTestTypes(
            "mesh.host.advanced.exit-timeout=30s", // procs report their aborted actors before
            "akka.coordinated-shutdown.phases.actor-system-terminate.timeout=1s");
    client = Client.of(mesh.seed());
  }

  @AfterAll
  static void stop() {
    try {
      client.shutDownTheMesh();
      assertThat(mesh.host().awaitExit()).isZero();
      assertThat(mesh.host().left()).isEmpty();
    } finally {
      client.close();
      mesh.close();
    }
  }

  @AfterEach
  void stopWorld() {
    if (world != null) {
      stopWorldIn(Duration.ofSeconds(1));
      Waiting.until("the end of all but the host", () -> mesh.host().running().size() == 1);
    }
  }

  @ParameterizedTest
  @DisplayName(
      "PA-3, PA-23, SA-10: actors that fail are shown with their cause; siblings, their proc "
          + "and the control plane keep running")
  @ValueSource(strings = {"local", "jvm"})
  void failAsTheyStartOrWork(String procs) {
    create(procs);
    assertThatThrownBy(() -> spawn("bad", Misbehaving.THROWS_IN_CONSTRUCTOR))
        .hasMessageContaining("w[1].bad: did not start: java.lang.IllegalStateException: no disk");
    assertAllAnswer();
    assertThat(spawn("bad", Misbehaving.GOOD).name()).isEqualTo("bad");

    assertFails("throws_on_third", "java.lang.IllegalStateException: three is too many");
    assertFails("overflows_stack", "java.lang.StackOverflowError");
    if (procs.equals("jvm")) {
      assertFails("fills_memory", "java.lang.OutOfMemoryError: Java heap space");
    }

    assertPsShows(
        "w[1].throws_on_third[0]  throws_on_third  FAILED:"
            + " java.lang.IllegalStateException: three is too many");
    assertShows(List.of("UNHEALTHY"), "world", "show", "w");
    assertAllAnswer();
  }

  private void assertFails(String type, String cause) {
    ActorMesh<Order> bad = spawn(type, Misbehaving.named(type));
    for (int i = 0; i < 3; i++) {
      bad.at(1).cast(new Go());
    }

    Gathered<Pong> answers = ping(bad);
    assertThat(answers.replies().get(0)).isInstanceOf(Reply.Value.class);
    assertThat(answers.failures())
        .singleElement()
        .asString()
        .startsWith("w[1]." + type + "[0]")
        .contains(cause);
    assertAllAnswer();
  }

  @ParameterizedTest
  @Tag("nightly")
  @DisplayName(
      "PA-23: 10,000 children, blocked children or a message loop leave the siblings running")
  @ValueSource(strings = {"local", "jvm"})
  void keepTheirProcBusy(String procs) {
    create(procs);
    for (String type : List.of("spawns_many", "blocks_in_children", "loops")) {
      spawn(type, Misbehaving.named(type)).at(1).cast(new Go());
      assertAllAnswer();
    }
    assertPsShows("w[1].blocks_in_children[0]");
    assertAllAnswer();
  }

  @ParameterizedTest
  @DisplayName(
      "HA-4: an actor that ends its JVM ends only its proc, and the exit shows which actor it was")
  @CsvSource({"exits, exited with code 7", "halts, exited with code 9"})
  void endsItsJvm(String type, String how) {
    create("jvm");
    ActorMesh<Order> bad = spawn("bad", Misbehaving.named(type));

    bad.at(1).cast(new Go());

    Gathered<Pong> answers = ping(bad);
    assertThat(answers.replies().get(0)).isInstanceOf(Reply.Value.class);
    assertThat(answers.failures()).singleElement().asString().contains("w[1]", how);
    if (type.equals("exits")) {
      assertThat(answers.failures().get(0))
          .contains("w[1].bad[0] called System.exit, at io.rankmesh.it.misbehaving.Misbehaving");
    }
    assertThat(ping(good).replies().get(0)).isInstanceOf(Reply.Value.class);
    assertShows(List.of(how), "world", "show", "w");
  }

  /** This test runs last, because a spinning actor in the host's JVM ends only with that JVM. */
  @org.junit.jupiter.api.Order(Integer.MAX_VALUE)
  @ParameterizedTest
  @DisplayName(
      "PA-5, PA-23: actors that block their threads permanently are named, and their siblings "
          + "keep running")
  @ValueSource(strings = {"jvm", "local"})
  void holdTheirThreads(String procs) {
    create(procs);
    spawn("spins", Misbehaving.SPINS).at(1).cast(new Go());
    assertAllAnswer();
    for (int i = 0; i < 4; i++) {
      spawn("blocks" + i, Misbehaving.BLOCKS).at(1).cast(new Go());
    }

    assertAllAnswer();
    assertPsShows(
        "w[1].spins[0]  spins  RUNNING, handling Go for",
        "w[1].blocks0[0]  blocks  RUNNING, handling Go for",
        "w[1].blocks3[0]  blocks  RUNNING, handling Go for");
    assertThat(stopWorldIn(Duration.ofMillis(500)).actorsAborted())
        .map(Object::toString)
        .contains(
            "w[1].spins[0]",
            "w[1].blocks0[0]",
            "w[1].blocks1[0]",
            "w[1].blocks2[0]",
            "w[1].blocks3[0]");
  }

  private ShutdownReport stopWorldIn(Duration timeout) {
    return client.stop(world, timeout);
  }

  private void create(String procs) {
    WorldSpec spec = WorldSpec.named("w").withShape("slot=2").withProcsPerHost(2);
    world =
        client.world(procs.equals("jvm") ? spec.withJvmProcs("-Xmx64m") : spec.withLocalProcs());
    good = spawn("good", Misbehaving.GOOD);
  }

  /** Spawns members that fail independently of each other. */
  private ActorMesh<Order> spawn(String name, ActorType<Order, None> type) {
    return Waiting.get(
        "a mesh of " + type.name(),
        world.spawn(name, type, new None(), Ownership.continueOnFailure()));
  }

  private void assertAllAnswer() {
    Gathered<Pong> answers = ping(good);
    assertThat(answers.failures()).isEmpty();
    assertThat(answers.valuesOrThrow().get(0)).isEqualTo(new Pong(0));
    assertThat(answers.valuesOrThrow().get(1)).isEqualTo(new Pong(1));
  }

  private static Gathered<Pong> ping(ActorMesh<Order> actors) {
    return Waiting.get(
        "answers", actors.ask(Pong.class, Ping::new).withTimeout(Waiting.LIMIT).gather());
  }

  private static void assertPsShows(String... texts) {
    assertShows(List.of(texts), "ps", "w", "--actors");
  }

  /**
   * Repeats the command until its result contains all texts, whatever the widths of its columns.
   */
  private static void assertShows(List<String> texts, String... command) {
    Waiting.untilAsserted(() ->
        assertThat(
                String.join("\n", mesh.run(command).succeeds().stdout()).replaceAll(" {2,}", "  "))
            .contains(texts));
  }
}
