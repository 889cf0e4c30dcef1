package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Creates and stops worlds, and repeats unanswered requests. */
final class User {
  private static final long REPEAT = 4_000;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final Mesh mesh;
  private final Set<String> unanswered = new TreeSet<>();
  private final Set<String> done = new HashSet<>();

  User(Mesh mesh) {
    this.mesh = mesh;
  }

  void create(WorldRequest spec) {
    mesh.checker.worlds.wanted(spec);
    ask("create " + spec.id(), (plane, question) -> createBy(plane, spec, question));
  }

  private void createBy(Plane plane, WorldRequest spec, String question) {
    plane.onCreate(
        spec,
        reply ->
            replied(
                plane,
                question,
                () -> {
                  mesh.clock.say("user hears %s of %s", reply, spec.id());
                  if (reply instanceof UpsertWorldReply.Accepted) {
                    mesh.checker.worlds.acknowledged(spec);
                  }
                }));
  }

  void stop(WorldId world, boolean awaitOutcome) {
    mesh.checker.worlds.stopWanted(world);
    stop(new StopScope.Worlds(List.of(world)), awaitOutcome);
  }

  void stopEverything(boolean awaitOutcome) {
    mesh.checker.worlds.everythingStopWanted();
    stop(new StopScope.Everything(), awaitOutcome);
  }

  private void stop(StopScope scope, boolean awaitOutcome) {
    String name = "stop " + scope + " at " + mesh.clock.now();
    ask(
        name,
        (plane, question) ->
            plane.onStop(
                scope, STOP_TIMEOUT, awaitOutcome, () -> replied(plane, question, () -> {})));
  }

  /** Restarts a rank, moves one, resizes a world, or drains a host; or cancels a drain. */
  void operate() {
    Optional<Plane> plane = mesh.singleton.current().filter(Plane::isRestored);
    if (plane.isEmpty() || mesh.isShuttingDown()) {
      return;
    }
    List<Node> hosts = mesh.nodes().stream().filter(node -> node.role == Node.Role.HOST).toList();
    List<WorldSnapshot> worlds =
        plane.get().worlds().snapshot(SnapshotFilter.all()).stream()
            .filter(world -> world.shape().isKnown())
            .toList();
    if (mesh.clock.chance(0.25)) {
      drain(mesh.clock.any(hosts).id.address());
    } else if (!worlds.isEmpty() && mesh.clock.chance(0.5)) {
      resize(mesh.clock.any(worlds), hosts.size());
    } else if (!worlds.isEmpty()) {
      restart(mesh.clock.any(worlds));
    }
  }

  /** Selects a size for which there are enough hosts. */
  private void resize(WorldSnapshot world, int hosts) {
    int size = (int) mesh.clock.between(1, mesh.checker.worlds.mostRanks(world.world(), hosts));
    Shape after = world.shape().withOutermostSize(size);
    mesh.checker.worlds.resizeWanted(world.world(), after);
    String what = after.size() > world.shape().size() ? "grow" : "shrink";
    change(what, new Change.Resize(world.world(), after.dimensions().get(0).name(), size));
  }

  private void restart(WorldSnapshot world) {
    int rank = (int) mesh.clock.between(0, world.shape().size() - 1);
    RankSet ranks = RankSet.range(rank, (int) mesh.clock.between(rank + 1, world.shape().size()));
    mesh.checker.worlds.restartWanted(world.world());
    if (mesh.clock.chance(0.5)) {
      change("move", new Change.Move(world.world(), ranks, Optional.empty()));
    } else {
      change("restart", new Change.Restart(world.world(), ranks));
    }
  }

  private void drain(String host) {
    mesh.checker.worlds.drainWanted();
    change(
        "drain",
        mesh.clock.any(
            List.of(
                new Change.Drain(host, false),
                new Change.Drain(host, false),
                new Change.Drain(host, true),
                new Change.CancelDrain(host))));
  }

  private void change(String what, Change change) {
    ask(
        change + " at " + mesh.clock.now(),
        (plane, question) ->
            plane.onChange(
                question, change, reply -> replied(plane, question, () -> heard(what, reply))));
  }

  private void heard(String what, Object reply) {
    mesh.clock.say("user hears %s of %s", reply, what);
    mesh.seen.add(what + ": " + reply.getClass().getSimpleName());
  }

  /** Returns the unanswered requests. */
  Set<String> unanswered() {
    return unanswered;
  }

  private void ask(String question, BiConsumer<Plane, String> how) {
    mesh.clock.say("user asks: %s", question);
    unanswered.add(question);
    repeat(question, how);
  }

  private void repeat(String question, BiConsumer<Plane, String> how) {
    if (done.contains(question)) {
      return;
    }
    mesh.singleton
        .current()
        .ifPresent(
            plane ->
                mesh.network.send(
                    mesh.client,
                    plane.node,
                    () -> plane.receiveRequest(() -> how.accept(plane, question))));
    mesh.clock.in(REPEAT, () -> repeat(question, how));
  }

  private void replied(Plane plane, String question, Runnable then) {
    mesh.network.send(
        plane.node,
        mesh.client,
        () -> {
          if (done.add(question)) {
            unanswered.remove(question);
            then.run();
          }
        });
  }
}
