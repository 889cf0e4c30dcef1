package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.Cluster;
import io.rankmesh.Lookout.Here;
import io.rankmesh.Lookout.Message;
import io.rankmesh.Lookout.Seen;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Actors of JVM procs, which do not join the cluster, and Akka's own features. */
@Tag("faults")
class DeathWatchTest {
  @AutoClose private static LocalMesh local;
  private static World world;
  private static ActorMesh<Message> lookouts;
  private static List<ActorRef<Message>> refs;

  @BeforeAll
  static void start() {
    local = RedirectedMesh.start(OutputStream.nullOutputStream());
    world =
        get(
            local
                .mesh()
                .createWorld(WorldSpec.named("watched").withShape("slot=3").withJvmProcs()));
    lookouts =
        get(
            world.spawn(
                "lookout", Lookout.TYPE, new Lookout.Params(), Ownership.continueOnFailure()));
    refs =
        get(lookouts.ask(Here.class, Lookout.Where::new).gather()).valuesOrThrow().values().stream()
            .map(Here::self)
            .toList();
  }

  @Test
  @DisplayName(
      "actors on members and procs see the termination of an actor whose process was killed")
  void deathWatchWorksWithoutMembership() {
    TestProbe<Seen> seen = TestProbe.create(Seen.class, local.system());
    refs.get(0).tell(new Lookout.Watch(refs.get(2), seen.getRef()));
    assertThat(seen.receiveMessage(Waiting.LIMIT)).isEqualTo(new Seen(0, false));

    ProcessHandle.of(world.procs().get(2).pid()).orElseThrow().destroyForcibly();

    seen.expectTerminated(refs.get(2), Waiting.LIMIT);
    assertThat(seen.receiveMessage(Waiting.LIMIT)).isEqualTo(new Seen(0, true));
  }

  @Test
  @DisplayName("an actor in a JVM proc sees the termination of an actor on a member")
  void aProcWatchesAMember() {
    TestProbe<Seen> seen = TestProbe.create(Seen.class, local.system());
    TestProbe<Message> watched = TestProbe.create(Message.class, local.system());
    refs.get(1).tell(new Lookout.Watch(watched.getRef(), seen.getRef()));
    assertThat(seen.receiveMessage(Waiting.LIMIT)).isEqualTo(new Seen(1, false));

    watched.stop();

    assertThat(seen.receiveMessage(Waiting.LIMIT)).isEqualTo(new Seen(1, true));
  }

  @Test
  @DisplayName("JVM procs do not join the cluster, but their actors can use the mesh")
  void anActorUsesTheMesh() {
    Waiting.untilAsserted(
        () -> assertThat(Cluster.get(local.system()).state().getMembers()).hasSize(1));

    TestProbe<Integer> worlds = TestProbe.create(Integer.class, local.system());
    refs.get(1).tell(new Lookout.CountWorlds(worlds.getRef()));
    assertThat(worlds.receiveMessage(Waiting.LIMIT)).isEqualTo(1);
  }

  @Test
  @DisplayName("a proc joins the cluster if its world asks for it")
  void aProcCanBeAMember() {
    World members =
        get(
            local
                .mesh()
                .createWorld(
                    WorldSpec.named("members").withJvmProcs("-Dmesh.proc.cluster-member=on")));

    Waiting.untilAsserted(() ->
        assertThat(Cluster.get(local.system()).state().getMembers())
            .anyMatch(member -> member.hasRole(MeshRoles.PROC)));
    get(members.stop());
  }
}
