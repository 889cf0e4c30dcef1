package io.rankmesh.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.hanging.Chained.Command;
import io.rankmesh.hanging.Chained.Params;
import io.rankmesh.hanging.Chained.Step;
import io.rankmesh.hanging.Chained.Way;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.stacks.ActorWaits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ranks that wait for each other's answers. The stacks name the one that holds up the others. */
@Tag("faults")
class ChainedRanksTest {
  private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = LocalMesh.start(Chained.TYPE);
    // An actor is reported after a second, which these worlds spend together.
    for (Way way : Way.values()) {
      hang(chain(way), way, 1, 5, 3);
    }
    hang("cycle", Way.BLOCKING, 1, 5, 1);
  }

  @AfterAll
  static void stop() {
    Chained.RELEASE.complete(0);
    local.close();
  }

  private static String chain(Way way) {
    return "chain-" + way.name().toLowerCase(Locale.ROOT);
  }

  private static void hang(String name, Way way, Integer... chain) {
    WorldSpec spec = WorldSpec.named(name).withShape("slot=8");
    World world = Waiting.get(local.mesh().createWorld(spec));
    ActorMesh<Command> actors =
        Waiting.get(world.spawn("worker", Chained.TYPE, new Params(way, List.of(chain))));
    var _ = actors.ask(Integer.class, Step::new).withTimeout(Waiting.LIMIT).gather();
  }

  private static WorldStacks stacks(WorldId world) {
    return Waiting.get(local.mesh().admin().stacks(SliceName.all(world)));
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("the last one of several ranks that wait for each other comes first")
  void namesTheEndOfAChain(Way way) {
    WorldId world = new WorldId(chain(way));

    Waiting.untilAsserted(() -> {
      WorldStacks stacks = stacks(world);
      RankActivity first = stacks.activities().get(0);
      assertThat(first.ranks()).isEqualTo(RankSet.range(3, 4));
      assertThat(((Activity.Actor) first.activity()).pendingAsk()).contains("Fetch");
      assertThat(((Activity.Actor) first.activity()).state()).isEqualTo(Activity.State.IDLE);
      assertThat(ActorWaits.of(stacks).deadlock()).isEmpty();
    });
  }

  @Test
  @DisplayName("ranks that wait for each other's replies are named as a deadlock")
  void namesADeadlock() {
    WorldId world = new WorldId("cycle");

    Waiting.untilAsserted(() -> {
      WorldStacks stacks = stacks(world);
      assertThat(ActorWaits.of(stacks).deadlock())
          .containsExactlyInAnyOrder(
              world.proc(1).actor("worker", 0), world.proc(5).actor("worker", 0));
      assertThat(stacks.activities().get(0).ranks().stream().boxed()).isSubsetOf(1, 5);
    });
  }
}
