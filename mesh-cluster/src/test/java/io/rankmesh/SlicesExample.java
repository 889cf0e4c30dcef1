package io.rankmesh;

import io.rankmesh.Counter.Add;
import io.rankmesh.Counter.Message;
import io.rankmesh.Counter.Total;
import io.rankmesh.Counter.Where;
import io.rankmesh.topology.Selection;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The example of the guide's section about slices, casts and replies. */
final class SlicesExample {
  final Queue<String> log = new ConcurrentLinkedQueue<>();

  /** Returns the results of the asks, in order. */
  List<Object> run(World world) {
    // The world has the shape rack=2,host=2,gpu=4, and so the ranks 0 to 15.
    ActorMesh<Message> all = world.spawn("counter", Counter.TYPE, new Counter.Params(0)).join();
    all = all.withReturnHandler(back -> log.add(back.destination() + ": " + back.cause()));
    ActorMesh<Message> even = all.slice("gpu", Selection.range(0, 4, 2)); // ranks 0, 2, 4, ... 14
    ActorMesh<Message> two = even.slice("rack", 1).slice("gpu", 1); // ranks 10 and 14

    all.cast(new Add(1)); // the same message to every member
    two.cast(new Add(10));
    even.at(1).cast(new Add(100)); // the second rank of the slice, which is rank 2 of the world

    String first = all.at(10).ask(String.class, Where::new).one().join();
    Gathered<String> where = two.ask(String.class, Where::new).gather().join();

    Ask<Long> totals = all.ask(Long.class, Total::new).withTimeout(Duration.ofMinutes(5));
    Gathered<Long> each = totals.gather().join(); // a value or a failure for every rank
    long sum = totals.reduce(0L, Long::sum).join().value(); // combined in rank order
    totals.stream((rank, reply) -> log.add(rank + ": " + reply)).join(); // in order of arrival
    totals.barrier().join(); // completes when all have replied

    Reduced<Long> largest =
        totals.withIdleTimeout(Duration.ofMinutes(1)).reduce(Long.MIN_VALUE, Math::max).join();
    return List.of(
        first, where.valuesOrThrow().values(), each.valuesOrThrow().values(), sum, largest.value());
  }
}
