package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Actors that are addressed by name, without the handle of their spawn, and their inspection. */
class ActorsByNameTest {
  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @Test
  @DisplayName("PA-3, PA-18, PA-5: an actor can be queried and stopped by its name")
  void queriesAndStops() {
    World world = create("names");

    spawn(world, "echo");
    assertThat(statuses(world)).hasSize(3).allMatch(new Status.Running()::equals);

    assertThat(get(world.stopActors("echo")).ranks())
        .isEqualTo(ValueMesh.filled(3, StopReport.Outcome.STOPPED));
    assertThat(statuses(world)).hasSize(3).allMatch(new Status.Stopped()::equals);
  }

  @Test
  @DisplayName("PA-5: an actor can be started, queried and stopped on selected ranks")
  void usesTheSelectedRanksOnly() {
    World world = create("some");

    spawn(world.slice("slot", Selection.parse("0..3:2")), "echo");
    get(world.at(2).stopActors("echo"));

    assertThat(statuses(world))
        .containsExactly(new Status.Running(), new Status.NotExist(), new Status.Stopped());
    assertThat(get(local.mesh().admin().inspect(SliceName.parse("some[2]"))).procs())
        .containsOnlyKeys(world.id().proc(2));
    assertThatThrownBy(() -> get(local.mesh().admin().inspect(SliceName.parse("some[slot=3]"))))
        .isInstanceOf(MeshException.class)
        .hasMessage(
            "world some: there is no slot=3 in the shape slot=3; positions along slot are 0 to 2");
  }

  @Test
  void statusesFollowTheOrderOfTheirSlice() {
    World world = create("turned");
    spawn(world.at(2), "echo");

    assertThat(statuses(world.slice("slot", Selection.list(2, 0, 1))))
        .containsExactly(new Status.Running(), new Status.NotExist(), new Status.NotExist());
  }

  @Test
  void theOutcomesOfAStopFollowTheOrderOfTheirSlice() {
    World world = create("rotated");
    spawn(world.at(2), "echo");

    StopReport report = get(world.slice("slot", Selection.list(2, 0, 1)).stopActors("echo"));

    assertThat(report).hasToString("rank 0 stopped, ranks 1-2 was not running");
  }

  @Test
  @DisplayName(
      "when a spawn fails on one rank, the actors that it started on other ranks are " + "stopped")
  void stopsItsActorsWhenARankFails() {
    World world = create("none");
    spawn(world.at(0), "echo");

    assertThatThrownBy(() -> spawn(world, "echo"))
        .isInstanceOf(MeshException.class)
        .hasMessage(
            "world none: cannot spawn echo:\n"
                + "  none[0].echo: the name is in use; choose another");
    assertThat(statuses(world))
        .containsExactly(new Status.Running(), new Status.Stopped(), new Status.Stopped());
  }

  @Test
  @DisplayName("PA-16: an inspection contains the actors of each proc")
  void showsTheActorsOfEveryProc() {
    World world = create("seen");
    spawn(world.at(1), "echo");

    Map<ProcId, ProcSnapshot> procs =
        get(local.mesh().admin().inspect(SnapshotFilter.world(world.id()))).procs();

    assertThat(procs).hasSize(3);
    assertThat(procs.get(world.id().proc(0)).actors()).isEmpty();
    assertThat(procs.get(world.id().proc(1)).actors())
        .extracting(ActorInfo::actorType)
        .containsExactly("echo");
  }

  @Test
  @DisplayName(
      "PA-18: a world with a failed actor stays usable, and the actor's status contains "
          + "the cause")
  void aWorldWithAFailedActorStaysUsable() {
    World world = create("hurt");
    get(spawn(world, "echo").member(1)).tell(new Echo.Throw());
    awaitUnhealthy(world.id());

    World found = get(local.mesh().world(world.id()));

    assertThat(statuses(found.at(1)))
        .containsExactly(
            new Status.Failed("java.lang.IllegalStateException: told to in hurt[1].echo[0]"));
    assertThat(spawn(found, "other").size()).isEqualTo(3);
    assertThat(found.procs()).hasSize(3);
  }

  @Test
  void theLookupOfAMemberThatHasEndedFails() {
    World world = create("ended");
    var members = spawn(world, "echo");
    get(members.member(1)).tell(new Echo.Throw());
    awaitUnhealthy(world.id());

    assertThatThrownBy(() -> get(members.member(1)))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("ended[1].echo[0]: the actor is not running");
  }

  private static void awaitUnhealthy(WorldId world) {
    Waiting.untilAsserted(() ->
        assertThat(get(local.mesh().snapshot(SnapshotFilter.world(world))).worlds().get(0))
            .extracting(WorldSnapshot::status)
            .isInstanceOf(WorldStatus.Unhealthy.class));
  }

  @Test
  @DisplayName("the error for an unknown world lists the existing worlds")
  void listsTheExistingWorlds() {
    create("here");

    assertThatThrownBy(() -> get(local.mesh().world(new WorldId("gone"))))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("world gone: there is no such world; existing worlds: ")
        .hasMessageContaining("here");
  }

  private static World create(String name) {
    return get(local.mesh().createWorld(WorldSpec.named(name).withShape("slot=3")));
  }

  private static ActorMesh<Echo.Command> spawn(WorldSlice ranks, String name) {
    return get(ranks.spawn(name, Echo.TYPE, new Echo.Params(-1), Ownership.continueOnFailure()));
  }

  private static ActorMesh<Echo.Command> echo(WorldSlice ranks) {
    return ranks.actors("echo", Echo.Command.class);
  }

  private static List<Status> statuses(WorldSlice ranks) {
    return get(echo(ranks).status()).statuses().values();
  }
}
