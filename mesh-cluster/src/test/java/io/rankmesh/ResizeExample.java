package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;

import io.rankmesh.Counter.Add;
import io.rankmesh.Counter.Message;
import io.rankmesh.actor.Reducers;

/** The example of the guide's section about the size of a world. */
final class ResizeExample {
  private ResizeExample() {}

  /** Returns the sum over all ranks of the larger world. */
  static long run(World world) {
    ActorMesh<Message> counters =
        get(world.spawn("counter", Counter.TYPE, new Counter.Params())); // ranks 0 to 3

    World bigger = get(world.resize("host", 3)); // adds ranks 4 and 5
    ActorMesh<Message> all = get(counters.resize(bigger)); // spawns the actor on them

    all.cast(new Add(1));
    return get(all.ask(Long.class, Counter.Total::new).reduce(Reducers.longSum())).valueOrThrow();
  }
}
