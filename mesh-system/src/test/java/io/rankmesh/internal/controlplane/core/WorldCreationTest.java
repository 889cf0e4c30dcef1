package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.JVM;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorldCreationTest {
  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-5: a new world is unhealthy, and its ranks wait for hosts")
  void aNewWorldIsUnhealthySinceNow() {
    scene.create(TRAIN, 2, 1);

    WorldSnapshot world = scene.snapshot(TRAIN);
    assertThat(world.status()).isEqualTo(new WorldStatus.Unhealthy(scene.now));
    assertThat(world.shape()).isEqualTo(Shape.of(2));
    assertThat(world.pending())
        .containsExactly(new PendingRanks(TRAIN.proc(0), 2, "waiting for a host"));
  }

  @Test
  @DisplayName("SA-5: creating an awaiting world sets its shape, labels and environment")
  void anAwaitingWorldIsCompleted() {
    scene.join(TRAIN.proc(1), 5);
    scene.arrives(dedicatedHost("h0", TRAIN, 0));
    Environment local = new Environment.Local();
    Labels labels = Labels.of("team", "a");
    scene.create(Given.worldSpec(TRAIN, Shape.of(2), 2, local, labels));

    assertThat(scene.snapshot(TRAIN).shape()).isEqualTo(Shape.of(2));
    assertThat(scene.snapshot(TRAIN).labels()).isEqualTo(labels);
    assertThat(scene.all(Effect.SpawnProcs.class))
        .singleElement()
        .satisfies(spawn -> assertThat(spawn.environment()).isEqualTo(local));
  }

  @Test
  @DisplayName("SA-5: procs that joined before the creation are kept and not started again")
  void procsThatJoinedBeforeAreKept() {
    scene.join(TRAIN.proc(1), 5);
    scene.poolHosts("p");
    scene.create(TRAIN, 3, 3);

    assertThat(scene.spawned()).containsExactly("p: train[0] train[2]");
    assertThat(scene.snapshot(TRAIN).procs())
        .extracting(ProcInfo::proc)
        .containsExactly(TRAIN.proc(1));
  }

  @Test
  @DisplayName(
      "SA-7: a world whose procs have all joined before is LIVE immediately after its creation")
  void isLiveAtOnceWhenAllHaveJoined() {
    scene.join(TRAIN.proc(0), 5);
    scene.join(TRAIN.proc(1), 5);
    scene.create(TRAIN, 2, 1);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-5: the creation of an existing world is refused and changes nothing")
  void anExistingWorldIsRefused() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    WorldSnapshot before = scene.snapshot(TRAIN);
    scene.forgetEffects();

    UpsertWorldReply reply =
        scene.create(Given.worldSpec(TRAIN, Shape.of(4), 1, JVM, Labels.of("team", "b")));

    assertThat(reply)
        .isInstanceOfSatisfying(
            UpsertWorldReply.Refused.class,
            refused ->
                assertThat(refused.refusal().toString())
                    .isEqualTo(
                        "world train: it already exists; choose another name, or stop it if nothing uses it"));
    assertThat(scene.snapshot(TRAIN)).isEqualTo(before);
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-5: the creation of an existing world with other labels changes none of its labels")
  void collidingLabelsChangeNothing() {
    Labels first = Labels.of("team", "a").with("tier", "gold");
    scene.create(Given.worldSpec(TRAIN, Shape.of(2), 2, JVM, first));
    Labels second = Labels.of("stage", "test").with("team", "b");

    assertThat(scene.create(Given.worldSpec(TRAIN, Shape.of(2), 2, JVM, second)))
        .isInstanceOf(UpsertWorldReply.Refused.class);
    assertThat(scene.snapshot(TRAIN).labels()).isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "user", "host", "hosttrain", "hosts-of-mine"})
  @DisplayName("ID-4: reserved names are refused, and the refusal contains what to choose instead")
  void reservedNamesAreRefused(String name) {
    assertThat(refusalOf(spec(new WorldId(name), 4, 2)))
        .startsWith("world " + name + ": the name is reserved")
        .contains("choose a name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"users", "systems", "a-host", "Host"})
  @DisplayName("ID-4: names that are similar to reserved ones are accepted")
  void similarNamesAreAccepted(String name) {
    scene.create(new WorldId(name), 4, 2);
  }

  @Test
  @DisplayName("SA-20: a bad shape or number of procs is refused, and the refusal contains it")
  void badNumbersAreRefused() {
    scene.poolHosts("p");

    assertThat(refusalOf(Given.worldSpec(TRAIN, Shape.unknown(), 1, JVM, Labels.none())))
        .contains("shape is unknown");
    assertThat(refusalOf(spec(TRAIN, 4, 0))).contains("procs per host is 0");
    assertThat(refusalOf(spec(TRAIN, 4, Integer.MIN_VALUE))).contains("is -2147483648");
    assertThat(refusalOf(spec(TRAIN, 5_000, 2_001)))
        .isEqualTo("world train: a host would get 2001 procs; give each host at most 2000");
    assertThat(refusalOf(local("train", 200_000, 100_001)))
        .isEqualTo(
            "world train: a host would get 100001 LOCAL procs; give each host at most 100000");
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-20: the largest number of procs per host is accepted")
  void theLargestNumberIsAccepted() {
    scene.create(TRAIN, 5_000, 2_000);
    scene.create(EVAL, 4, Integer.MAX_VALUE);
    scene.create(local("render", 100_000, 100_000));

    assertThat(scene.snapshots()).hasSize(3);
  }

  @Test
  @DisplayName("SA-20: a world that could not be sent or stored is refused with its size and limit")
  void oversizedWorldsAreRefused() {
    Labels note = Labels.of("note", "x".repeat(100_000));
    assertThat(refusalOf(withJars("train", 2_000))).matches(".* have 2\\d{5} bytes, .* 196608; .*");
    assertThat(refusalOf(Given.with(spec(TRAIN, 10_000, 1), note))).contains("labels of all its");

    IntStream.range(0, 200).forEach(i -> scene.create(withJars("job" + i, 300)));
    IntStream.range(0, 161).forEach(i -> scene.create(withJars("large" + i, 1_400)));

    assertThat(scene.worlds.upsert(withJars("last", 1_400), scene.now).toString())
        .contains("all worlds would have", "the limit is 33554432");
  }

  private static WorldRequest withJars(String world, int jars) {
    List<CodeJar> code = Collections.nCopies(jars, new CodeJar("library-1.jar", "a".repeat(64), 1));
    Environment jvm = new Environment.Jvm(List.of(), code);
    return Given.worldSpec(new WorldId(world), Shape.of(1), 1, jvm, Labels.none());
  }

  private static WorldRequest local(String world, int size, int procsPerHost) {
    return Given.worldSpec(
        new WorldId(world), Shape.of(size), procsPerHost, new Environment.Local(), Labels.none());
  }

  /** Returns why the creation of a world is refused. The refusal adds no world. */
  private String refusalOf(WorldRequest request) {
    UpsertWorldReply reply = scene.create(request);
    assertThat(scene.snapshots()).isEmpty();
    return ((UpsertWorldReply.Refused) reply).refusal().toString();
  }

  @Test
  @DisplayName(
      "SA-5: a shape without room for a joined proc is refused, and the world still awaits its "
          + "creation")
  void aShapeTooSmallLeavesItAwaiting() {
    scene.join(TRAIN.proc(2), 5);
    scene.poolHosts("p");

    assertThat(scene.create(spec(TRAIN, 2, 1))).isInstanceOf(UpsertWorldReply.Refused.class);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.AwaitingCreation());
    assertThat(scene.spawned()).isEmpty();
    scene.create(TRAIN, 3, 3);
    assertThat(scene.spawned()).containsExactly("p: train[0] train[1]");
  }

  @Test
  @DisplayName(
      "SA-5: the creation of a world that is being stopped is refused; other worlds can be "
          + "created")
  void aWorldThatIsBeingStoppedIsRefused() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.stop(TRAIN);

    assertThat(scene.create(spec(TRAIN, 1, 1)))
        .isInstanceOfSatisfying(
            UpsertWorldReply.Refused.class,
            refused -> assertThat(refused.refusal().reason()).isEqualTo("it is being stopped"));
    scene.create(EVAL, 1, 1);
  }

  @Test
  @DisplayName(
      "SA-21: a world that is created again has higher incarnation numbers, even if the clock goes back")
  void theNextWorldHasHigherIncarnations() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    long first = scene.incarnationOf(TRAIN.proc(0));
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.now = scene.now.minusSeconds(3600);
    scene.create(TRAIN, 1, 1);

    assertThat(scene.incarnationOf(TRAIN.proc(0))).isGreaterThan(first);
  }
}
