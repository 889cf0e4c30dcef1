package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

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
    create(spec, () -> {});
  }

  /** Creates a world whose name was in use, and tries again as long as that is refused. */
  void createWhenFree(Supplier<WorldRequest> spec) {
    WorldRequest next = spec.get();
    // The repetition of a refused request may have been accepted.
    if (mesh.checker.worlds.histories().stream()
        .noneMatch(other ->
            other.spec.world().equals(next.world()) && other.isThere() && !other.isGivenUp())) {
      create(next, () -> mesh.clock.in(mesh.clock.between(0, REPEAT), () -> createWhenFree(spec)));
    }
  }

  private void create(WorldRequest spec, Runnable onRefusal) {
    mesh.checker.worlds.wanted(spec);
    mesh.clock.say("%s", RecordText.of(spec));
    ask(
        "create " + spec.uid().value(),
        (plane, question) -> createBy(plane, spec, question, onRefusal));
  }

  /** A creator follows the events of its world, and gives up when it is evicted. */
  private void createBy(Plane plane, WorldRequest spec, String question, Runnable onRefusal) {
    if (mesh.checker.worlds.of(spec.labels()).evictedAt >= 0) {
      replied(plane, question, () -> {});
      return;
    }
    plane.onCreate(
        spec,
        reply ->
            replied(
                plane,
                question,
                () -> {
                  mesh.clock.say("user hears %s of %s", reply, spec.uid().value());
                  if (reply instanceof UpsertWorldReply.Accepted) {
                    mesh.checker.worlds.acknowledged(spec);
                  } else {
                    onRefusal.run();
                  }
                }));
  }

  void stop(WorldId world, boolean awaitOutcome, Runnable then) {
    mesh.checker.worlds.stopWanted(world);
    List<WorldRef> found = new ArrayList<>(); // a client looks the name up once
    stop(
        world,
        plane -> {
          if (found.isEmpty()) {
            found.add(
                plane
                    .snapshot(world)
                    .map(WorldSnapshot::ref)
                    .orElse(new WorldRef(world, WorldUid.NONE)));
          }
          return new StopScope.Worlds(found);
        },
        awaitOutcome,
        then);
  }

  /** Stops a world that has ended, like a client that was paused. That must have no effect. */
  void stopStale(WorldRequest ended) {
    mesh.seen.add("stale client");
    WorldRef world = new WorldRef(ended.world(), ended.uid());
    stop(
        ended.uid(),
        plane -> new StopScope.Worlds(List.of(world)),
        mesh.clock.chance(0.5),
        () -> {});
  }

  void stopEverything(boolean awaitOutcome) {
    mesh.checker.worlds.everythingStopWanted();
    stop("everything", plane -> new StopScope.Everything(), awaitOutcome, () -> {});
  }

  private void stop(
      Object what, Function<Plane, StopScope> scope, boolean awaitOutcome, Runnable then) {
    String name = "stop " + what + " at " + mesh.clock.now();
    ask(
        name,
        (plane, question) ->
            plane.onStop(
                scope.apply(plane),
                STOP_TIMEOUT,
                awaitOutcome,
                () -> replied(plane, question, then)));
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
    mesh.request(plane -> how.accept(plane, question));
    mesh.clock.in(REPEAT, () -> repeat(question, how));
  }

  private void replied(Plane plane, String question, Runnable then) {
    mesh.reply(
        plane,
        () -> {
          if (done.add(question)) {
            unanswered.remove(question);
            then.run();
          }
        });
  }
}
