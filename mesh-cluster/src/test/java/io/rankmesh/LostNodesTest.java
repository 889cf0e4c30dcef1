package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.testing.Waiting;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Worlds whose nodes crash, leave and return. */
@Tag("faults")
class LostNodesTest {
  private static final String QUICK_EVICTION =
      """
      mesh.system.world-eviction-timeout = 100ms
      mesh.client.grace-period = 300ms
      mesh.system.advanced.stop-margin = 1ms
      """;

  @AutoClose private Nodes nodes;

  private final Queue<WorldEvent> events = new ConcurrentLinkedQueue<>();

  @Test
  @DisplayName(
      "SA-12, SA-13: procs on a crashed node become unreachable, and their world waits for it")
  void aWorldWaitsForACrashedNode() {
    nodes = new Nodes(Nodes.NO_DOWNING + QUICK_EVICTION);
    ActorSystem<Void> control = nodes.control();
    ActorSystem<Void> survivor = nodes.node(MeshRoles.HOST);
    ActorSystem<Void> crashing = nodes.node(MeshRoles.HOST);
    Nodes.join(control, survivor, crashing);
    Mesh mesh = Mesh.get(control);
    World torn =
        get(mesh.createWorld(WorldSpec.named("torn").withShape("host=2").withProcsPerHost(1)));
    get(mesh.events(SnapshotFilter.world(torn.id()), events::add));

    crashing.terminate();

    WorldEvent.ProcUnreachable silent = next(WorldEvent.ProcUnreachable.class);
    assertThat(silent.health())
        .isEqualTo(new ProcHealth.Unreachable(Optional.of(Nodes.address(crashing))));
    assertThat(torn.procs())
        .filteredOn(proc -> proc.node().equals(Nodes.address(crashing)))
        .extracting(ProcInfo::proc)
        .containsExactly(silent.proc());
    WorldProblems causes = next(WorldEvent.Unhealthy.class).causes();
    assertThat(causes.silentHosts().orElseThrow().nodes()).containsExactly(Nodes.address(crashing));
    assertThat(causes.keptUntil()).isEmpty();
    get(torn.stop());
    assertThatThrownBy(() -> get(mesh.createWorld(WorldSpec.named("torn").withShape("host=1"))))
        .hasMessageContainingAll("have not confirmed its stop", Nodes.address(crashing));
    World again =
        get(mesh.createWorld(WorldSpec.named("next").withShape("host=1").withProcsPerHost(1)));
    assertThat(again.procs()).extracting(ProcInfo::node).containsExactly(Nodes.address(survivor));
  }

  @Test
  @DisplayName("SA-12, SA-13: the world of a host that has left the cluster is evicted")
  void aHostThatLeavesEndsItsWorld() {
    nodes = new Nodes(QUICK_EVICTION);
    ActorSystem<Void> control = nodes.control();
    ActorSystem<Void> host = nodes.node(MeshRoles.HOST);
    Nodes.join(control, host);
    Mesh mesh = Mesh.get(control);
    World left = get(mesh.createWorld(WorldSpec.named("left").withShape("slot=2")));
    get(mesh.events(SnapshotFilter.world(left.id()), events::add));

    Nodes.leave(host);

    next(WorldEvent.Unhealthy.class);
    next(WorldEvent.Evicted.class);
    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-12, SA-21: a host that leaves loses its procs, and joins as a new incarnation when "
          + "it returns")
  void aHostThatReturnsIsANewOne() {
    nodes = new Nodes("mesh.client.advanced.late-report-timeout = 100ms");
    ActorSystem<Void> control = nodes.control();
    ActorSystem<Void> host = nodes.node(MeshRoles.HOST);
    Nodes.join(control, host);
    Mesh mesh = Mesh.get(control);
    World before = get(mesh.createWorld(WorldSpec.named("before").withShape("slot=2")));
    ActorMesh<Echo.Command> echo = get(before.spawn("echo", Echo.TYPE, new Echo.Params(-1)));
    get(mesh.events(SnapshotFilter.world(before.id()), events::add));
    String address = Nodes.address(host);

    Nodes.leave(host);

    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather()).failures())
        .hasSize(2)
        .allSatisfy(failure ->
            assertThat(failure)
                .containsPattern("before\\[.*(has terminated|cannot reply|was on )"));
    next(WorldEvent.Unhealthy.class);
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    Nodes.joinTo(Nodes.address(control), nodes.node(port, MeshRoles.HOST));
    World after = get(mesh.createWorld(WorldSpec.named("after").withShape("slot=1")));
    assertThat(after.procs()).extracting(ProcInfo::node).containsExactly(address);
    assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds())
        .filteredOn(world -> world.status() instanceof WorldStatus.Live)
        .extracting(world -> world.world())
        .containsExactly(after.id());
  }

  private <T extends WorldEvent> T next(Class<T> type) {
    return Waiting.present(
        type.getSimpleName(),
        () -> Optional.ofNullable(events.poll()).filter(type::isInstance).map(type::cast));
  }
}
