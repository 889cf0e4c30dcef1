package io.rankmesh;

import io.rankmesh.Counter.Add;
import io.rankmesh.Counter.Message;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The example of the guide's section about restarts. */
final class RespawnExample {
  final BlockingQueue<String> log = new LinkedBlockingQueue<>();

  /** Returns the mesh that restarts its members. */
  ActorMesh<Message> run(Mesh mesh) {
    WorldSpec spec =
        WorldSpec.named("sturdy").withShape("slot=4").withRespawn(3, Duration.ofMinutes(5));
    World world = mesh.createWorld(spec).join();
    ActorMesh<Message> counters = world.actors("counter", Message.class);
    Ownership ownership =
        Ownership.restartOnFailure()
            .withFailureListener(failure -> log.add("lost " + failure.rank()))
            .withReplacementListener(
                replacement -> {
                  counters.at(replacement.rank()).cast(new Add(100)); // restore its state
                  log.add("back " + replacement.rank());
                });
    world.spawn("counter", Counter.TYPE, new Counter.Params(), ownership).join();
    return counters;
  }
}
