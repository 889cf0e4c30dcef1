package io.rankmesh.internal.client;

import static io.rankmesh.internal.client.Events.ALIVE;
import static io.rankmesh.internal.client.Events.TRAIN;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.Route;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The world train with rank i on node akka://n{i}, while some ranks are restarted. */
class MovedRanksTest {
  @Test
  @DisplayName(
      "SA-14: a restarted rank has its new address and incarnation; other ranks are unchanged")
  void aRestartedRankHasMoved() {
    Placement first = placement(3, "akka://n1/system/mesh-proc#7");

    Placement moved = first.after(joined(1, 9, "akka://new"));

    Receivers after = moved.group("a", Slice.all(Shape.of(3)));
    assertThat(after.byRoute())
        .containsExactly(
            Map.entry(
                new Route.ToNode("akka://n0"), List.of(new Target(after.member(0).inbox(), 1))),
            Map.entry(
                new Route.ToNode("akka://new"), List.of(new Target(after.member(1).inbox(), 9))),
            Map.entry(
                new Route.ToNode("akka://n2"), List.of(new Target(after.member(2).inbox(), 1))));
    assertThat(moved.procs()).extracting(ProcInfo::pid).containsExactly(1L, 200L, 1L);
  }

  @Test
  @DisplayName("SA-21: an update with an older or equal incarnation has no effect")
  void olderIncarnationsHaveNoEffect() {
    Placement placement = placement(2, "akka://n1/system/mesh-proc#7");
    assertThat(placement.after(joined(1, 1, "akka://old"))).isSameAs(placement);
    assertThat(placement.after(joined(1, 0, "akka://old"))).isSameAs(placement);
  }

  @Test
  @DisplayName("RT-5: messages to a lost node are returned until its rank runs on another one")
  void aLostNodeHasNoRoute() {
    ProcLost why = new ProcLost(rank(0), "was killed");
    NodeLost node = new NodeLost("akka://n0", 1, why, true);
    Slice all = Slice.all(Shape.of(1));

    Placement lost = placement(1, "akka://n0/system/mesh-proc#7").after(node);
    Placement replaced = lost.after(joined(0, 9, "akka://new")).after(node);

    assertThat(lost.group("a", all).byRoute()).containsOnlyKeys(new Route.Back(why));
    assertThat(replaced.group("a", all).byRoute()).containsOnlyKeys(new Route.ToNode("akka://new"));
  }

  private static WorldEvent.ProcJoined joined(int rank, long life, String node) {
    return new WorldEvent.ProcJoined(
        rank(rank),
        new Incarnation(life, life),
        node,
        200,
        new ProcAddress(node + "/system/mesh-proc"),
        Optional.empty());
  }

  private static Placement placement(int size, String agent) {
    List<ProcInfo> procs = IntStream.range(0, size).mapToObj(rank -> proc(rank, agent)).toList();
    WorldSnapshot world =
        new WorldSnapshot(
            TRAIN,
            Shape.of(size),
            new WorldStatus.Live(),
            Labels.none(),
            List.of(),
            procs,
            List.of());
    return new Placement(world);
  }

  private static ProcInfo proc(int rank, String agent) {
    return new ProcInfo(
        rank(rank),
        new Incarnation(1, 1),
        "akka://n" + rank,
        1,
        new ProcAddress(agent),
        Labels.none(),
        ALIVE,
        Optional.empty(),
        List.of());
  }
}
