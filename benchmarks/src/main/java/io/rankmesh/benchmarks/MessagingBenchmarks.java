package io.rankmesh.benchmarks;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Measures calls, casts and collectives. */
final class MessagingBenchmarks {
  private static final int BURST_CASTS = 200;

  private MessagingBenchmarks() {}

  static void casts(Results results, int hosts, int procs) throws Exception {
    try (MeshJvms nodes = new MeshJvms(1, hosts)) {
      WorldSpec spec =
          WorldSpec.named("casts")
              .withShape("slot=" + procs)
              .withProcsPerHost((procs + hosts - 1) / hosts);
      ActorMesh<Member.Message> members = spawn(nodes.mesh().createWorld(spec).join());
      results.measure(
          BURST_CASTS + " casts, then an ask", 10, 10, () -> castAndCount(members, BURST_CASTS));
      results.measure("an ask with `reduce`", 100, 100, () -> castAndCount(members, 0));
    }
  }

  private static Duration castAndCount(ActorMesh<Member.Message> members, int casts) {
    return Results.time(() -> {
      for (int number = 0; number < casts; number++) {
        members.cast(new Member.Tick(number));
      }
      long ticks = members.ask(Long.class, Member.Count::new).reduce(0L, Long::sum).join().value();
      Results.require(ticks == (long) casts * members.size(), "the members have missed casts");
    });
  }

  /** Measures worlds with many ranks in shared JVMs. */
  static void growth(Results results) throws Exception {
    try (MeshJvms nodes = new MeshJvms(1, 2)) {
      for (int ranks : List.of(4, 64, 512)) {
        WorldSpec spec =
            WorldSpec.named("growth").withShape("host=2,slot=" + ranks / 2).withSharedJvms();
        long start = System.nanoTime();
        World world = nodes.mesh().createWorld(spec).join();
        Compute compute = Compute.on(world);
        compute.run(rank -> rank.allReduce(1, Op.SUM)).join();
        String of = ranks + " ranks: ";
        results.print(of + "first result", List.of(Duration.ofNanos(System.nanoTime() - start)));
        long kibibytes = compute.run(rank -> residentKibibytes()).join().get(0);
        results.print(of + "memory of a JVM", kibibytes / 1024 + " MiB");
        int times = results.runs(Math.max(30, 4000 / ranks));
        results.print(
            of + "`allReduce` of 8 B", List.of(MeshContestant.allReduce(compute, 8, 2 * times)));
        results.print(
            of + "`allReduce` of 100 kB",
            List.of(MeshContestant.allReduce(compute, 100_000, times / 2 + 1)));
        results.print(
            of + "call to all", List.of(MeshContestant.calls(spawn(world), 8, 2 * times)));
        world.stop().join();
      }
      for (int ranks : List.of(128, 512)) {
        allToAll(results, nodes, ranks);
      }
    }
  }

  /**
   * Measures the first and second allToAll of a world. The first also opens the connections, and
   * runs before JIT compilation.
   */
  private static void allToAll(Results results, MeshJvms nodes, int ranks) {
    WorldSpec spec =
        WorldSpec.named("exchange").withShape("host=2,slot=" + ranks / 2).withSharedJvms(ranks / 8);
    World world = nodes.mesh().createWorld(spec).join();
    List<Duration> times =
        Compute.on(world).run(rank -> List.of(allToAll(rank), allToAll(rank))).join().get(0);
    results.print(ranks + " ranks in 8 JVMs: first `allToAll`", times.subList(0, 1));
    results.print(ranks + " ranks in 8 JVMs: next `allToAll`", times.subList(1, 2));
    world.stop().join();
  }

  private static Duration allToAll(RankContext rank) {
    rank.barrier();
    return Results.time(() -> {
      rank.allToAll(Collections.nCopies(rank.size(), rank.index()));
      rank.barrier();
    });
  }

  private static long residentKibibytes() throws IOException {
    String status = Files.readString(Path.of("/proc/self/status"));
    return Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
  }

  private static ActorMesh<Member.Message> spawn(World world) {
    return world.spawn("member", Member.TYPE, new Member.Params()).join();
  }
}
