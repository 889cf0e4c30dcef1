package io.rankmesh.benchmarks;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Measures calls, casts and collectives. */
final class MessagingBenchmarks {
  private static final int MB = 1_000_000;
  private static final int BURST_CASTS = 200;

  private MessagingBenchmarks() {}

  static void calls(Results results, int jvms) throws Exception {
    try (MeshJvms nodes = new MeshJvms(1, 1)) {
      ActorMesh<Member.Message> members = spawn(jvmWorld(nodes, jvms));
      byte[] small = randomBytes(8);
      byte[] large = randomBytes(25 * MB);
      results.measure("8 B, first 500 calls", 0, 500, () -> echo(members, small));
      results.measure("8 B, after 15,000 calls", 15_000, 500, () -> echo(members, small));
      results.measure("25 MB", 0, 7, () -> echo(members, large));
    }
  }

  private static byte[] randomBytes(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private static Duration echo(ActorMesh<Member.Message> members, byte[] bytes) {
    return Results.time(
        () ->
            members
                .ask(byte[].class, replyTo -> new Member.Echo(bytes, replyTo))
                .gather()
                .join()
                .valuesOrThrow());
  }

  static void casts(Results results, int hosts, int procs) throws Exception {
    try (MeshJvms nodes = new MeshJvms(1, hosts)) {
      WorldSpec spec =
          WorldSpec.named("casts").shape("slot=" + procs).procsPerHost((procs + hosts - 1) / hosts);
      ActorMesh<Member.Message> members = spawn(nodes.mesh().createWorld(spec).join());
      results.measure(
          BURST_CASTS + " casts, then an ask", 10, 10, () -> castAndCount(members, BURST_CASTS));
      results.measure("an ask with `reduce`", 100, 100, () -> castAndCount(members, 0));
    }
  }

  private static Duration castAndCount(ActorMesh<Member.Message> members, int casts) {
    return Results.time(
        () -> {
          for (int number = 0; number < casts; number++) {
            members.cast(new Member.Tick(number));
          }
          long ticks =
              members
                  .ask(Long.class, Member.Count::new)
                  .reduce(0L, Long::sum)
                  .join()
                  .valueOrThrow();
          Results.require(ticks == (long) casts * members.size(), "the members have missed casts");
        });
  }

  static void collectives(Results results, int jvms) throws Exception {
    try (MeshJvms nodes = new MeshJvms(1, 1)) {
      Compute compute = Compute.on(jvmWorld(nodes, jvms));
      results.print("`allReduce` of 8 B", allReduce(compute, 8, results.runs(15_000)));
      results.print("`allReduce` of 100 kB", allReduce(compute, 100_000, results.runs(1500)));
      results.print("`allReduce` of 25 MB", allReduce(compute, 25 * MB, results.runs(20)));
    }
  }

  /** Returns the durations on rank 0, after a warm-up with as many calls. */
  private static List<Duration> allReduce(Compute compute, int bytes, int calls) {
    long[] nanos = compute.run(rank -> allReduce(rank, bytes, 2 * calls)).join().get(0);
    return Arrays.stream(nanos).skip(calls).mapToObj(Duration::ofNanos).toList();
  }

  private static long[] allReduce(RankContext rank, int bytes, int calls) {
    float[] array = new float[bytes / Float.BYTES];
    long[] nanos = new long[calls];
    for (int call = 0; call < calls; call++) {
      Arrays.fill(array, 1);
      nanos[call] = Results.time(() -> rank.allReduce(array, Op.SUM)).toNanos();
      Results.require(array[array.length - 1] == rank.size(), "the sum is wrong");
    }
    return nanos;
  }

  private static World jvmWorld(MeshJvms nodes, int procs) {
    WorldSpec spec = WorldSpec.named("ranks").shape("slot=" + procs).procsPerHost(procs).jvm();
    return nodes.mesh().createWorld(spec).join();
  }

  private static ActorMesh<Member.Message> spawn(World world) {
    return world.spawn("member", Member.TYPE, new Member.Params()).join();
  }
}
