package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.StopReport.Outcome;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ValueMesh;
import java.io.OutputStream;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Procs in separate processes that are killed from outside. */
@Tag("faults")
class KilledProcessesTest {
  @AutoClose private static LocalMesh local;

  @BeforeAll
  static void start() {
    local = RedirectedMesh.start(OutputStream.nullOutputStream());
  }

  @Test
  @DisplayName(
      "SA-22: a reduce combines the remaining replies in order when two" + " processes are killed")
  void aReduceContinuesWithoutKilledProcesses() {
    World world = create(WorldSpec.named("prey").withShape("slot=4"));
    ActorMesh<Command> mesh = spawn(world, Ownership.continueOnFailure());
    Echo.castEach(mesh, rank -> new Echo.Remember("" + rank));
    Echo.castEach(mesh, rank -> new Echo.Complain("out of luck on " + rank));
    get(mesh.ask(Heard.class, Echo.Recall::new).gather());
    CompletionStage<Reduced<Heard>> running =
        mesh.ask(Heard.class, Echo.StaySilent::new).reduce(Heard.NOTHING, Heard::followedBy);

    kill(world, 1);
    kill(world, 2);
    mesh.cast(new Echo.Speak());

    Reduced<Heard> reduced = get(running);
    assertThat(reduced.partialValue().texts()).containsExactly("0", "3");
    assertThat(reduced.failed()).containsOnlyKeys(1, 2);
    assertThat(reduced.failures().get(0))
        .startsWith("proc prey[1] was killed by signal 9; last lines of stderr:\n")
        .endsWith("  out of luck on 1\n  so prey[1].echo[0] cannot reply");
    get(world.stop());
  }

  @Test
  @DisplayName(
      "AM-7, SA-22: a killed process fails its mesh, and the error contains the signal and stderr")
  void aKilledProcessFailsItsMesh() {
    World world = create(WorldSpec.named("killed"));
    OwnedActorMesh<Command> mesh = spawn(world, Ownership.stopAllOnFailure());
    mesh.cast(new Echo.Complain("out of luck"));
    get(mesh.ask(Heard.class, Echo.Recall::new).gather());

    kill(world, 0);

    assertThat(get(mesh.whenFailed()))
        .hasMessageStartingWith(
            "killed[0].echo[0]: proc killed[0] was killed by signal 9; last lines of stderr")
        .hasMessageContaining("out of luck");
    assertThat(get(mesh.stop()).ranks()).isEqualTo(ValueMesh.filled(1, Outcome.KILLED));
  }

  @Test
  @DisplayName(
      "SA-14, AM-7: the member of a killed process is restarted in the next incarnation of its "
          + "proc")
  void theMemberOfAKilledProcessIsRestarted() {
    World world = create(WorldSpec.named("phoenix").withShape("slot=2").withRespawn());
    Queue<MemberReplacement> replaced = new ConcurrentLinkedQueue<>();
    OwnedActorMesh<Command> mesh =
        spawn(world, Ownership.restartOnFailure().withReplacementListener(replaced::add));
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    mesh = mesh.withReturnHandler(returned::add);
    get(mesh.deliver(new Echo.Remember("1"))); // a cast is in flight until its ack arrives
    assertThat(heard(mesh)).containsExactly(List.of("1"), List.of("1"));
    long pid = world.procs().get(1).pid();
    var open = mesh.at(1).ask(Heard.class, Echo.StaySilent::new).gather();
    get(mesh.at(1).deliver(new Echo.Remember("begun"))); // or the successor could get the ask

    kill(world, 1);

    assertThat(get(open).failures())
        .singleElement()
        .asString()
        .startsWith("proc phoenix[1] was killed by signal 9");
    Waiting.until("replacement", () -> !replaced.isEmpty());
    assertThat(replaced).extracting(MemberReplacement::rank).containsExactly(1);
    assertThat(world.procs().get(1).pid()).isNotEqualTo(pid);
    mesh.cast(new Echo.Remember("2"));
    mesh.slice("slot", 1).cast(new Echo.Remember("3"));
    assertThat(heard(mesh)).containsExactly(List.of("1", "2"), List.of("2", "3"));
    assertThat(returned).isEmpty();
    ActorMesh<Command> next = get(world.spawn("next", Echo.TYPE, new Echo.Params(-1)));
    assertThat(heard(next)).hasSize(2);
    assertThat(get(mesh.stop())).hasToString("ranks 0-1 stopped");
    get(world.stop());
  }

  @Test
  @DisplayName("RT-5: casts to a killed process are returned with the cause of its death")
  void castsToAKilledProcessAreReturnedWithTheCause() {
    World world = create(WorldSpec.named("victim").withShape("slot=2"));
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    ActorMesh<Command> mesh =
        spawn(world, Ownership.continueOnFailure()).withReturnHandler(returned::add);
    ProcessHandle victim = ProcessHandle.of(world.procs().get(1).pid()).orElseThrow();
    get(mesh.at(1).deliver(new Echo.Hang()));
    var waiting = mesh.deliver(new Echo.Remember("in the mailbox"));
    var large = mesh.deliver(new Echo.Remember("x".repeat(30_000_000)));

    victim.destroyForcibly();

    for (var inFlight : List.of(waiting, large)) {
      assertThatThrownBy(() -> get(inFlight))
          .hasMessageStartingWith("victim[1].echo[0]: ")
          .hasMessageContaining("was returned: proc victim[1] was killed by signal 9");
    }
    assertThatThrownBy(() -> get(mesh.deliver(new Echo.Remember("later"))))
        .hasMessageEndingWith("was returned: proc victim[1] was killed by signal 9");
    assertThat(returned).hasSize(3);

    get(world.stop());
    assertThatThrownBy(() -> get(mesh.at(0).deliver(new Echo.Remember("too late"))))
        .hasMessageContaining("was returned: proc victim[0] is gone: its world was stopped");
  }

  @Test
  @DisplayName("RT-5: messages by name to a killed process are returned with the cause")
  void messagesByNameAreReturnedWithTheCause() {
    World world = create(WorldSpec.named("named").withShape("slot=2"));
    ActorMesh<Command> mesh = spawn(world, Ownership.continueOnFailure());
    get(mesh.at(1).deliver(new Echo.Hang()));
    var inFlight = mesh.at(0).ask(String.class, replyTo -> new Echo.Pass(1, replyTo)).one();
    heard(mesh.at(0));

    kill(world, 1);

    assertThat(get(inFlight)).contains("was returned: proc named[1] was killed by signal 9");
    assertThat(get(mesh.at(0).ask(String.class, replyTo -> new Echo.Pass(1, replyTo)).one()))
        .endsWith("was returned: proc named[1] was killed by signal 9");
    get(world.stop());
  }

  private static World create(WorldSpec spec) {
    return get(local.mesh().createWorld(spec.withJvmProcs()));
  }

  private static OwnedActorMesh<Command> spawn(World world, Ownership ownership) {
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), ownership));
  }

  private static void kill(World world, int rank) {
    ProcessHandle.of(world.procs().get(rank).pid()).orElseThrow().destroyForcibly();
  }

  private static List<List<String>> heard(ActorMesh<Command> mesh) {
    return get(mesh.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values().stream()
        .map(Heard::texts)
        .toList();
  }
}
