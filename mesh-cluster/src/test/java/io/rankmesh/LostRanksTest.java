package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Members and procs that end while they are in use, and their restarts. */
class LostRanksTest {
  @AutoClose private static LocalMesh local;

  private final Queue<MemberFailure> failures = new ConcurrentLinkedQueue<>();
  private final Queue<MemberReplacement> replaced = new ConcurrentLinkedQueue<>();

  @BeforeAll
  static void start() {
    local = LocalMesh.start();
  }

  @Test
  @DisplayName("SA-22: a reduce combines the remaining replies in rank order when two procs exit")
  void reducesInRankOrderWhileTwoProcsEnd() {
    World world = get(local.mesh().createWorld(WorldSpec.named("prey").withShape("slot=4")));
    ActorMesh<Command> mesh = spawn(world, Ownership.continueOnFailure());
    Echo.castEach(mesh, rank -> new Echo.Remember("" + rank));
    CompletionStage<Reduced<Heard>> running =
        mesh.ask(Heard.class, Echo.StaySilent::new).reduce(Heard.NOTHING, Heard::followedBy);

    for (int rank : List.of(1, 2)) {
      LostProcs.end(local.system(), world.procs().get(rank));
    }
    Waiting.until("two failures", () -> failures.size() == 2);
    assertThat(running.toCompletableFuture()).isNotDone();
    mesh.cast(new Echo.Speak());

    Reduced<Heard> reduced = get(running);
    assertThat(reduced.partialValue().texts()).containsExactly("0", "3");
    assertThat(reduced.failed()).containsOnlyKeys(1, 2);
    assertThat(reduced.failed().get(2).cause()).isInstanceOf(FailureCause.ProcLost.class);
    assertThat(reduced.failures().get(0)).startsWith("proc prey[1] exited with code 0");
    get(world.stop());
  }

  @Test
  @DisplayName(
      "PA-18: a reduce combines the remaining replies in rank order when"
          + " two of many actors fail")
  void reducesInRankOrderWhileTwoActorsFail() {
    World world = get(local.mesh().createWorld(WorldSpec.named("many").withShape("slot=100")));
    ActorMesh<Command> mesh = spawn(world, Ownership.continueOnFailure());
    Echo.castEach(mesh, rank -> new Echo.Remember("" + rank));
    CompletionStage<Reduced<Heard>> running =
        mesh.ask(Heard.class, Echo.StaySilent::new).reduce(Heard.NOTHING, Heard::followedBy);

    mesh.at(0).cast(new Echo.Throw());
    mesh.at(77).cast(new Echo.Throw());
    Waiting.until("two failures", () -> failures.size() == 2);
    Queue<String> returned = new ConcurrentLinkedQueue<>();
    mesh = mesh.withReturnHandler(back -> returned.add(back.destination().owner().toString()));
    mesh.cast(new Echo.Speak());

    Reduced<Heard> reduced = get(running);
    assertThat(reduced.partialValue().texts())
        .isEqualTo(
            IntStream.range(1, 100)
                .filter(rank -> rank != 77)
                .mapToObj(Integer::toString)
                .toList());
    assertThat(reduced.failures())
        .containsExactly(
            "many[0].echo[0]: failed: java.lang.IllegalStateException: told to",
            "many[77].echo[0]: failed: java.lang.IllegalStateException: told to");
    Waiting.untilAsserted(() ->
        assertThat(returned).containsExactlyInAnyOrder("many[0].echo[0]", "many[77].echo[0]"));
    get(world.stop());
  }

  @Test
  @DisplayName("SA-14, RT-5: casts continue while a rank is restarted, and wait for that rank")
  void castsContinueWhileARankIsRestarted() {
    WorldSpec spec = WorldSpec.named("gap").withShape("slot=3").withLocalProcs().withRespawn();
    World world = get(local.mesh().createWorld(spec));
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    ActorMesh<Command> mesh =
        spawn(world, Ownership.restartOnFailure()).withReturnHandler(returned::add);
    ActorRef<Command> before = get(mesh.member(1));
    var open = mesh.ask(Heard.class, Echo.StaySilent::new).gather().toCompletableFuture();
    List<String> casts = new ArrayList<>();

    LostProcs.end(local.system(), world.procs().get(1));
    Waiting.until(
        "replacement",
        () -> {
          casts.add("" + casts.size());
          mesh.cast(new Echo.Remember(casts.getLast()));
          return !replaced.isEmpty();
        });
    casts.add("last");
    mesh.cast(new Echo.Remember("last"));

    List<List<String>> heard = heard(mesh);
    assertThat(heard.get(0)).isEqualTo(casts);
    assertThat(heard.get(2)).isEqualTo(casts);
    int missed = casts.size() - heard.get(1).size();
    assertThat(heard.get(1)).isEqualTo(casts.subList(missed, casts.size())).contains("last");
    assertThat(returned).isEmpty();
    assertThat(get(mesh.member(1))).isNotEqualTo(before);
    assertThat(open).isNotDone();
    get(world.stop());
    assertThat(get(open).failures()).hasSize(3);
  }

  @Test
  @DisplayName("AM-7: a failed member is restarted on its proc until it exceeds its restart limit")
  void aFailedMemberIsRestartedOnItsProc() {
    World world = get(local.mesh().createWorld(WorldSpec.named("resilient").withShape("slot=3")));
    OwnedActorMesh<Command> mesh = spawn(world, Ownership.restartOnFailure(2, Duration.ofHours(1)));
    mesh.cast(new Echo.Remember("once"));
    for (int i = 1; i <= 2; i++) {
      int restarts = i;
      mesh.at(1).cast(new Echo.Throw());
      Waiting.until("replacement " + i, () -> replaced.size() == restarts);
      mesh.cast(new Echo.Remember("again"));
      assertThat(heard(mesh).get(1)).containsExactly("again");
    }
    assertThat(replaced).extracting(MemberReplacement::restarts).containsExactly(1, 2);
    assertThat(heard(mesh).get(0)).containsExactly("once", "again", "again");

    mesh.at(1).cast(new Echo.Throw());

    assertThat(get(mesh.whenFailed()))
        .hasMessageStartingWith(
            "resilient[1].echo[0]: failed: java.lang.IllegalStateException: told to\n"
                + "  so mesh resilient.echo has failed: rank 1 has failed 3 times within 3600 s");
    assertThat(failures).hasSize(3);
    get(world.stop());
  }

  @Test
  @DisplayName("the wait for ranks ends when they run, or as soon as one can't return")
  void waitsForRanksThatCanReturn() {
    WorldSpec spec =
        WorldSpec.named("once").withShape("slot=2").withRespawn(1, Duration.ofHours(1));
    World world = get(local.mesh().createWorld(spec.withImportance(WorldSpec.Importance.OPTIONAL)));
    OwnedActorMesh<Echo.Command> mesh = spawn(world, Ownership.continueOnFailure());
    assertThat(get(mesh.failures())).isEmpty();
    ProcInfo first = world.procs().get(1);

    LostProcs.end(local.system(), first);
    Waiting.until("the loss", () -> failures.size() == 1);
    get(world.whenRunning());
    assertThat(world.procs().get(1).incarnation()).isNotEqualTo(first.incarnation());
    assertThat(get(mesh.failures())).extracting(MemberFailure::rank).containsExactly(1);

    LostProcs.end(local.system(), world.procs().get(1));
    Waiting.untilAsserted(() ->
        assertThatThrownBy(() -> get(world.whenRunning()))
            .hasMessageStartingWith("world once: once[1] has exceeded the restart limit")
            .hasMessageContaining("proc once[1] exited"));
    get(world.at(0).whenRunning());
    get(world.stop());
    assertThatThrownBy(() -> get(world.whenRunning())).hasMessageStartingWith("world once: it ");
    assertThat(get(mesh.failures())).extracting(MemberFailure::rank).containsExactly(1);
  }

  @Test
  @DisplayName("nobody waits for a lost rank of a world that does not restart ranks")
  void doesNotWaitForRanksThatAreNotRestarted() {
    World world = get(local.mesh().createWorld(WorldSpec.named("frail").withShape("slot=2")));
    spawn(world, Ownership.continueOnFailure());

    LostProcs.end(local.system(), world.procs().get(1));
    Waiting.until("the loss", () -> failures.size() == 1);

    assertThatThrownBy(() -> get(world.whenRunning()))
        .hasMessageStartingWith("world frail: it does not restart lost ranks");
    get(world.stop());
  }

  private OwnedActorMesh<Command> spawn(World world, Ownership ownership) {
    Ownership watched =
        ownership.withFailureListener(failures::add).withReplacementListener(replaced::add);
    return get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), watched));
  }

  private static List<List<String>> heard(ActorMesh<Command> mesh) {
    return get(mesh.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values().stream()
        .map(Heard::texts)
        .toList();
  }
}
