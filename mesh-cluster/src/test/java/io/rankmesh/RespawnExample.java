package io.rankmesh;

import io.rankmesh.Counter.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntFunction;

/** The example of the guide's section about restarts. */
final class RespawnExample {
  final BlockingQueue<String> log = new LinkedBlockingQueue<>();

  /** Returns the mesh that restarts its members. */
  ActorMesh<Message> run(Mesh mesh, Map<Integer, Long> saved) {
    WorldSpec spec =
        WorldSpec.named("sturdy").withShape("slot=4").withRespawn(3, Duration.ofMinutes(5));
    World world = mesh.createWorld(spec).join();
    Ownership ownership =
        Ownership.restartOnFailure()
            .withFailureListener(failure -> log.add("lost " + failure.rank()))
            .withReplacementListener(replacement -> log.add("back " + replacement.rank()));
    IntFunction<Counter.Params> restored = rank -> new Counter.Params(saved.getOrDefault(rank, 0L));
    ActorMesh<Message> counters =
        world.spawn("counter", Counter.TYPE, new Counter.Params(0), ownership, restored).join();
    return counters;
  }
}
