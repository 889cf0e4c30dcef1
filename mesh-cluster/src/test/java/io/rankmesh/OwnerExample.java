package io.rankmesh;

import io.rankmesh.Counter.Message;
import io.rankmesh.actor.StatusMesh;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The example of the guide's section about ownership. */
final class OwnerExample {
  final Queue<String> log = new ConcurrentLinkedQueue<>();

  /** Returns the status of the mesh and the report of its stop. */
  List<String> run(World world) {
    Ownership ownership =
        Ownership.continueOnFailure()
            .withFailureListener(failure -> log.add(failure.rank() + " " + failure.message()));
    OwnedActorMesh<Message> counters =
        world.spawn("counter", Counter.TYPE, new Counter.Params(0), ownership).join();

    world.at(3).stopActors("counter").join();
    StatusMesh now = counters.status().join(); // ranks 0-2 Running, rank 3 Stopped
    StopReport report = counters.stop().join(); // ranks 0-2 stopped, rank 3 was not running
    return List.of(now.toString(), report.toString());
  }
}
