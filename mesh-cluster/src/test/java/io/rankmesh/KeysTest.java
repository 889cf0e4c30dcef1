package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.Echo.Command;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Which members a key selects. */
class KeysTest {
  private static final List<String> KEYS =
      IntStream.range(0, 40).mapToObj(i -> "key-" + i).toList();

  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @Test
  void aSliceOfAServiceSelectsTheRankOfAKeyOrRefuses() {
    ActorMesh<Command> all = local.mesh().service(service("plain", "rack=2,part=3"));

    for (String key : KEYS) {
      assertThat(ranks(all.forKey(key))).containsExactly(Shape.of(6).rankOfKey(key));
    }
    verifySlicesOf(all);
  }

  @Test
  void aSliceOfAServiceWithReplicasSelectsTheShardOfAKeyOrRefuses() {
    ActorMesh<Command> all =
        local.mesh().service(service("copied", "rack=2,part=2").withReplicas(3));

    for (String key : KEYS) {
      assertThat(ranks(all.forKey(key))).containsExactly(Shape.of(4).rankOfKey(key));
    }
    verifySlicesOf(all);
  }

  @Test
  void keysAreSpreadOverTheRanksOfASpawn() {
    WorldSlice part = world("spawned").slice("slot", Selection.list(3, 0, 2));
    ActorMesh<Command> all = get(part.spawn("echo", Echo.TYPE, new Echo.Params(-1)));

    for (String key : KEYS) {
      assertThat(ranks(all.forKey(key)))
          .containsExactly(List.of(3, 0, 2).get(Shape.of(3).rankOfKey(key)));
    }
    verifySlicesOf(all);
  }

  @Test
  void aRefusalNamesTheShardOfTheKey() {
    ActorMesh<Command> all = local.mesh().service(service("named", "part=10"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> all.at(7).forKey("Zoë"))
        .withMessage(
            "named[part=7].named: the key \"Zoë\" belongs to part=8, which this slice lacks;"
                + " call forKey on the whole actor mesh");
  }

  @Test
  void actorsThatAreFoundByNameHaveNoKeysBecauseTheirSpawnIsUnknown() {
    World world = world("found");
    ActorMesh<Command> some =
        world.slice("slot", Selection.range(0, 2)).actors("echo", Command.class);

    assertThatIllegalStateException()
        .isThrownBy(() -> some.forKey("a"))
        .withMessageStartingWith("found[slot=0..2].echo: ")
        .withMessageContaining("at(shape().rankOfKey(key))");
    assertThatIllegalStateException()
        .isThrownBy(() -> world.actors("echo", Command.class).forKey("a"));
  }

  @Test
  void theMembersOfAServiceThatAreFoundOnASliceHaveTheKeysOfTheService() {
    ActorMesh<Command> all = local.mesh().service(service("sought", "part=3"));
    get(all.deliver(new Echo.Speak()));
    WorldSlice part =
        get(local.mesh().world(new WorldId("sought"))).slice("part", Selection.list(2, 0));

    verifySlice(all, part.actors("sought", Command.class));
  }

  /** Checks random slices, and slices of those. */
  private static void verifySlicesOf(ActorMesh<Command> all) {
    Random random = new Random(/* seed= */ 1);
    for (int round = 0; round < 20; round++) {
      ActorMesh<Command> slice = all;
      for (int depth = 0; depth < 3; depth++) {
        List<Shape.Dimension> dimensions = slice.shape().dimensions();
        Shape.Dimension dimension = dimensions.get(random.nextInt(dimensions.size()));
        slice = slice.slice(dimension.name(), someOf(dimension.size(), random));
        verifySlice(all, slice);
      }
      verifySlice(all, slice.withReturnHandler(_ -> {}));
      verifySlice(all, all.at(random.nextInt(all.size())));
      verifySlice(all, all.forKey(KEYS.get(round)));
    }
  }

  private static void verifySlice(ActorMesh<Command> all, ActorMesh<Command> slice) {
    for (String key : KEYS) {
      Slice owners = all.forKey(key).slice();
      List<Integer> expected = ranks(slice).stream().filter(owners::contains).toList();
      if (expected.isEmpty()) {
        assertThatIllegalArgumentException()
            .as("%s on %s", key, slice)
            .isThrownBy(() -> slice.forKey(key));
      } else {
        assertThat(ranks(slice.forKey(key))).as("%s on %s", key, slice).isEqualTo(expected);
      }
    }
  }

  private static Selection someOf(int size, Random random) {
    List<Integer> positions = new ArrayList<>(IntStream.range(0, size).boxed().toList());
    Collections.shuffle(positions, random);
    return Selection.list(
        positions.stream().limit(1 + random.nextInt(size)).mapToInt(i -> i).toArray());
  }

  private static List<Integer> ranks(ActorMesh<?> members) {
    return members.slice().baseRanks().boxed().toList();
  }

  private static ServiceSpec<Command> service(String name, String shape) {
    return ServiceSpec.of(name, shape, Command.class, _ -> Behaviors.ignore());
  }

  private static World world(String name) {
    return get(local.mesh().createWorld(WorldSpec.named(name).withShape("slot=4")));
  }
}
