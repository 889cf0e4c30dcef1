package io.rankmesh.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.it.Client;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/**
 * Plays rounds of random operations that overlap, and waits after each until the mesh is at rest. A
 * seed reproduces the choices, but not the interleaving.
 */
final class Rounds {
  /** The outermost dimension of each world. */
  static final String ROW = "row";

  private static final int MAX_OPERATIONS = 4;

  /** The longest time between two steps of a round, in messages of the traffic. */
  private static final int MAX_PAUSE = 150;

  private final Nodes nodes;
  private final Client client;
  private final Mesh mesh;
  private final List<CountedTraffic> worlds;
  private final FactLog log;
  private final Random random;
  private final Deque<Kind> kinds = new ArrayDeque<>();
  private final Deque<Victim> victims = new ArrayDeque<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<Request> requests = new ArrayList<>();
  private boolean hasFailures;

  private enum Kind {
    RESTART,
    MOVE,
    MOVE_TO,
    DRAIN
  }

  private enum Victim {
    RANK,
    HOST,
    CONTROL_PLANE,
    CLIENT
  }

  /** An operation of the current round. Its outcome is the reason if it has failed. */
  private record Request(Operation operation, CompletableFuture<Optional<Throwable>> outcome) {}

  /** The first world has JVM procs. */
  Rounds(Nodes nodes, Client client, List<CountedTraffic> worlds, FactLog log, long seed) {
    this.nodes = nodes;
    this.client = client;
    this.mesh = Mesh.get(client.system());
    this.worlds = worlds;
    this.log = log;
    this.random = new Random(seed);
  }

  /** Returns how often each operation had each outcome, and the number of kills. */
  Map<String, Integer> counts() {
    return counts;
  }

  void play(int rounds, boolean kills) {
    awaitRest();
    for (int round = 1; round <= rounds; round++) {
      say("round " + round);
      play(kills ? Optional.of(draw(victims, Victim.values())) : Optional.empty());
      awaitOutcomes();
      awaitRest();
    }
  }

  private void play(Optional<Victim> victim) {
    SystemSnapshot before = client.snapshot();
    if (victim.equals(Optional.of(Victim.CLIENT))) {
      killClientOf(chooseLasting(before), before);
    }
    int operations = random.nextInt(2, MAX_OPERATIONS + 1);
    int killAfter = random.nextInt(operations);
    for (int i = 0; i < operations; i++) {
      request(choose(before));
      long until = worlds.get(0).sent() + (random.nextBoolean() ? 0 : random.nextInt(MAX_PAUSE));
      await("traffic", () -> worlds.get(0).sent() >= until);
      if (i == killAfter) {
        victim.ifPresent(this::kill);
      }
    }
  }

  /** Draws without replacement, so that a short run has every kind. */
  private <T> T draw(Deque<T> deck, T[] all) {
    if (deck.isEmpty()) {
      List<T> shuffled = new ArrayList<>(List.of(all));
      Collections.shuffle(shuffled, random);
      deck.addAll(shuffled);
    }
    return deck.remove();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Operation choose(SystemSnapshot before) {
    WorldSnapshot world = world(any(worlds).world(), before);
    return switch (draw(kinds, Kind.values())) {
      case RESTART -> restart(world, false, Optional.empty());
      case MOVE -> restart(world, true, Optional.empty());
      case MOVE_TO -> restart(world, true, Optional.of(any(nodes.hosts())));
      case DRAIN -> drain(any(nodes.hosts()));
    };
  }

  /** Returns an operation that starts a JVM, so that its client has to wait. */
  private Operation chooseLasting(SystemSnapshot before) {
    WorldSnapshot world = world(worlds.get(0).world(), before);
    return switch (any(List.of(Kind.values()))) {
      case RESTART -> restart(world, false, Optional.empty());
      case MOVE, MOVE_TO -> restart(world, true, Optional.empty());
      case DRAIN ->
          drain(
              any(world.hosts().stream().filter(host -> !host.ranks().isEmpty()).toList()).node());
    };
  }

  /** Restarts or moves one rank, one row or the whole world. */
  private Operation restart(WorldSnapshot world, boolean moves, Optional<String> to) {
    String rank = "[" + random.nextInt(world.shape().size()) + "]";
    String row = "[" + ROW + "=" + random.nextInt(rows(world.shape())) + "]";
    SliceName ranks = SliceName.parse(world.world() + any(List.of(rank, rank, row, "")));
    List<ProcInfo> old = ranks.of(world.shape()).baseRanks().mapToObj(world.procs()::get).toList();
    List<String> command = new ArrayList<>(List.of("rank", moves ? "move" : "restart", "" + ranks));
    to.ifPresent(node -> command.addAll(List.of("--to", node)));
    return new Operation(
        command,
        () -> moves ? mesh.admin().move(ranks, to) : mesh.admin().restart(ranks),
        () ->
            world(world.world(), client.snapshot()).procs().stream()
                .noneMatch(now -> old.stream().anyMatch(proc -> isSame(proc, now))));
  }

  private static boolean isSame(ProcInfo one, ProcInfo other) {
    return one.proc().equals(other.proc()) && one.incarnation().equals(other.incarnation());
  }

  private Operation drain(String host) {
    nodes.expectExit(host);
    return new Operation(
        List.of("host", "drain", host),
        () -> mesh.admin().drain(host),
        () -> !nodes.hosts().contains(host));
  }

  private static int rows(Shape shape) {
    return shape.dimensions().get(0).size();
  }

  private void request(Operation operation) {
    say(operation.toString());
    requests.add(
        new Request(
            operation,
            operation.call().get().handle((done, failure) -> onOutcome(operation, failure))));
  }

  private Optional<Throwable> onOutcome(Operation operation, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    say(operation + ": " + (cause == null ? "done" : cause));
    return Optional.ofNullable(cause);
  }

  /** Runs the operation as a command, and kills that as soon as the mesh begins to change. */
  private void killClientOf(Operation operation, SystemSnapshot before) {
    say(operation + ", as a command");
    Program command = nodes.command(operation.command().toArray(String[]::new));
    BooleanSupplier hasBegun = () -> !client.snapshot().worlds().equals(before.worlds());
    await("the start of " + operation, () -> !command.isAlive() || hasBegun.getAsBoolean());
    boolean isAccepted = hasBegun.getAsBoolean();
    if (command.isAlive()) {
      count("killed CLIENT");
    }
    command.close();
    if (isAccepted) {
      requests.add(new Request(operation, CompletableFuture.completedFuture(Optional.empty())));
    }
  }

  /** The loss of the control plane or of a client excuses the loss of no message. */
  private void kill(Victim victim) {
    switch (victim) {
      case RANK -> {
        ProcInfo proc =
            any(
                Waiting.present(
                    "a proc",
                    () ->
                        Optional.of(world(worlds.get(0).world(), client.snapshot()).procs())
                            .filter(procs -> !procs.isEmpty())));
        fault(victim, proc.proc().toString());
        ProcessHandle.current()
            .descendants()
            .filter(process -> process.pid() == proc.pid())
            .forEach(process -> {
              process.destroyForcibly();
              Waiting.get(process.onExit());
            });
      }
      case HOST -> {
        String host = any(nodes.hosts());
        fault(victim, host);
        nodes.killHost(host);
      }
      case CONTROL_PLANE -> {
        count("killed " + victim);
        nodes.killControlPlane(client.snapshot().epoch());
      }
      case CLIENT -> {} // was killed at the start of the round
    }
  }

  private void fault(Victim victim, String name) {
    hasFailures = true;
    log.add(new Fact.Reached(Milestone.FAULT, "kill " + name));
    say("kill " + name);
    count("killed " + victim);
  }

  private void awaitOutcomes() {
    for (Request request : requests) {
      Operation operation = request.operation();
      await("the outcome of " + operation, request.outcome()::isDone);
      Optional<Throwable> failure = request.outcome().join();
      count(operation.command().get(1) + (failure.isEmpty() ? " done" : " refused"));
      if (failure.isEmpty()) {
        await("the effect of " + operation, operation.hasTakenEffect());
      } else {
        assertThat(failure.get())
            .as("the outcome of %s", operation)
            .isInstanceOf(MeshException.class)
            .hasMessageNotContainingAny("progress", "continues, but", "did not reply");
      }
    }
    requests.clear();
  }

  private void awaitRest() {
    nodes.replaceDrainedHosts();
    nodes.awaitUp();
    await("a mesh at rest", () -> isAtRest(client.snapshot()));
    worlds.forEach(CountedTraffic::awaitAnswers);
    log.add(new Fact.Reached(Milestone.STEADY, "all ranks answer"));
  }

  private boolean isAtRest(SystemSnapshot now) {
    Set<String> hosts = new HashSet<>(now.idleHosts());
    now.worlds().forEach(world -> world.hosts().forEach(host -> hosts.add(host.node())));
    return hosts.equals(Set.copyOf(nodes.hosts()))
        && worlds.stream()
            .map(traffic -> world(traffic.world(), now))
            .allMatch(world ->
                world.status() instanceof WorldStatus.Live
                    && world.procs().size() == world.shape().size());
  }

  /** Fails if the world was evicted, or reports a failure although nothing was killed. */
  private WorldSnapshot world(WorldId id, SystemSnapshot snapshot) {
    WorldSnapshot world =
        snapshot.worlds().stream()
            .filter(found -> found.world().equals(id))
            .findFirst()
            .orElseThrow(() -> new AssertionError("world " + id + " was evicted"));
    if (!hasFailures) {
      assertThat(world.problems().problems()).as("the problems of %s", id).isEmpty();
    }
    return world;
  }

  private void await(String what, BooleanSupplier condition) {
    Waiting.until(
        what,
        () -> {
          nodes.replaceDrainedHosts();
          return condition.getAsBoolean();
        });
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private static void say(String text) {
    System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + text);
  }
}
