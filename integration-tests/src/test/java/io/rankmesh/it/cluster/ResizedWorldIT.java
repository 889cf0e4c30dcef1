package io.rankmesh.it.cluster;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.ActorMesh;
import io.rankmesh.MemberFailure;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.it.Client;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.cluster.CastCounter.First;
import io.rankmesh.it.cluster.CastCounter.Message;
import io.rankmesh.it.cluster.CastCounter.Next;
import io.rankmesh.it.cluster.CastCounter.Numbered;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A world that changes its size, on hosts in processes of their own. */
@Tag("faults")
class ResizedWorldIT {
  @TempDir private Path directory;

  @Test
  @DisplayName("SA-28: ranks are added on a new host and removed again; the others keep running")
  void ranksAreAddedAndRemoved() {
    try (RunningMesh mesh = new RunningMesh()) {
      mesh.run("world", "create", "train", "--shape=host=1,slot=2", "--exec=sleep", "--arg=600")
          .succeeds();
      List<Long> first = pids(mesh.seed());

      try (Program second = mesh.start("host")) {
        RunningMesh.addressOf("host", second);

        assertThat(mesh.run("world", "resize", "train", "host=2").succeeds().stderr())
            .anyMatch(line -> line.contains("train[3] runs on "));
        List<Long> four = pids(mesh.seed());
        assertThat(four).hasSize(4).startsWith(first.get(0), first.get(1));

        assertThat(mesh.run("world", "resize", "train", "host=1").succeeds().stderr())
            .anyMatch(line -> line.contains("train[3] was removed: its world was scaled down"));
        assertThat(pids(mesh.seed())).isEqualTo(first);
        assertThat(four.subList(2, 4)).noneMatch(ResizedWorldIT::isRunning);
        assertThat(world(mesh.seed()).get("hosts")).hasSize(1);
      }
    }
  }

  @Test
  @DisplayName(
      "SA-28, AM-9: steady casts reach each rank once and in order, while ranks are added in new"
          + " processes and removed again")
  void steadyCastsLoseNothing() {
    try (RunningMesh mesh = RunningMesh.withTestTypes();
        Program second = Installation.current().startWithTestTypes("host", "--seed", mesh.seed());
        Client client = Client.of(mesh.seed())) {
      RunningMesh.addressOf("host", second);
      World two = client.world(WorldSpec.named("train").shape("host=1,slot=2").jvm());
      ActorMesh<Message> counters = get(two.spawn("casts", CastCounter.TYPE, new First(0)));
      Queue<MemberFailure> failures = new ConcurrentLinkedQueue<>();
      counters.onFailure(failures::add);
      Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
      counters.onReturned(returned::add);
      AtomicInteger next = new AtomicInteger();

      World four = castUntil(two.resize("host", 2), counters, next);
      assertThat(four.procs()).hasSize(4);
      World again = castUntil(four.resize("host", 1), counters, next);

      assertThat(again.shape()).isEqualTo(two.shape());
      assertThat(get(counters.ask(Integer.class, Next::new).gather()).valuesOrThrow().values())
          .containsExactly(next.get(), next.get());
      assertThat(returned).isEmpty();
      assertThat(failures).isEmpty();
      client.stop(again, Duration.ofSeconds(5));
    }
  }

  /** Casts numbers until the change is complete. */
  private static <T> T castUntil(
      CompletableFuture<T> change, ActorMesh<Message> counters, AtomicInteger next) {
    Waiting.until(
        "change",
        () -> {
          counters.cast(new Numbered(next.getAndIncrement()));
          return change.isDone();
        });
    return get(change);
  }

  @Test
  @DisplayName(
      "SA-28, SA-19: a resize continues after the control plane was killed; no unwanted rank runs")
  void continuesAfterTheControlPlaneWasKilled() {
    String store = "--store=" + directory;
    String port = "--port=" + ReservedPorts.next();
    try (Program first = Program.mesh("system", port, store)) {
      String seed = RunningMesh.addressOf("system", first);
      try (Program host = Program.mesh("host", "--seed", seed)) {
        RunningMesh.addressOf("host", host);
        RunningMesh.runAt(
                seed,
                "world",
                "create",
                "train",
                "--shape=slot=2",
                "--procs-per-host=2",
                "--exec=sleep",
                "--arg=600")
            .succeeds();
        List<Long> two = pids(seed);

        try (Program grows = Program.mesh("world", "resize", "train", "slot=4", "--seed", seed)) {
          Waiting.until("new shape", () -> shape(seed).equals("slot=4")); // there is no host yet
          first.send(Signal.KILL);
          first.awaitExit();
          grows.send(Signal.KILL);
        }
        host.stderr().awaitLine("is waiting for the control plane");
        try (Program next = Program.mesh("system", port, store);
            Program other = Program.mesh("host", "--seed", seed)) {
          RunningMesh.addressOf("system", next);
          RunningMesh.addressOf("host", other);
          Waiting.until("new ranks", () -> isComplete(seed, 4));
          List<Long> four = pids(seed);
          assertThat(four).startsWith(two.get(0), two.get(1));

          Signal.STOP.sendTo(four.get(3)); // so that it ends late, by SIGKILL
          try (Program shrinks =
              Installation.current()
                  .with("mesh.client.grace-period=5s")
                  .start("world", "resize", "train", "slot=2", "--seed", seed)) {
            Waiting.until("new shape", () -> shape(seed).equals("slot=2"));
            next.send(Signal.KILL);
            next.awaitExit();
            shrinks.send(Signal.KILL);
          }
          try (Program last = Program.mesh("system", port, store)) {
            RunningMesh.addressOf("system", last);
            Waiting.until(
                "end of the removed ranks",
                () -> four.subList(2, 4).stream().noneMatch(ResizedWorldIT::isRunning));
            Waiting.until("live world", () -> isComplete(seed, 2));
            assertThat(pids(seed)).isEqualTo(two);
            RunningMesh.runAt(seed, "shutdown").succeeds();
          }
        }
      }
    }
  }

  private static JsonNode world(String seed) {
    return RunningMesh.runAt(seed, "world", "show", "train", "--json").succeeds().json();
  }

  private static String shape(String seed) {
    return world(seed).get("shape").asText();
  }

  private static boolean isComplete(String seed, int size) {
    JsonNode world = world(seed);
    return world.get("status").asText().equals("LIVE") && world.get("procs").size() == size;
  }

  /** Returns the process of each rank. */
  private static List<Long> pids(String seed) {
    JsonNode world = world(seed);
    assertThat(world.get("status").asText()).isEqualTo("LIVE");
    return world.get("procs").findValues("pid").stream().map(JsonNode::asLong).toList();
  }

  private static boolean isRunning(long pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
  }
}
