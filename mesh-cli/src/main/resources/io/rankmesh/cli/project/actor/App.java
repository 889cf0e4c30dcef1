package com.example;

import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.Ownership;
import io.rankmesh.Reduced;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;

/** Estimates pi on four ranks. The argument is the number of rounds. */
public final class App {
  private static final int DARTS = 20_000_000;

  private App() {}

  public static void main(String[] args) {
    int rounds = args.length == 0 ? 10 : Integer.parseInt(args[0]);
    // Two hosts with two ranks each. Each rank has its own JVM, and is restarted if it crashes.
    WorldSpec spec = WorldSpec.named("my-app").withShape("host=2,slot=2").withJvmProcs().withRespawn();
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(spec).join();
      try {
        estimate(world, DARTS, rounds);
      } finally {
        world.stop().join();
      }
    }
  }

  static double estimate(World world, int darts, int rounds) {
    ActorMesh<Sampler.Sample> samplers =
        world
            .spawn("sampler", Sampler.TYPE, new Sampler.Params(darts), Ownership.restartOnFailure())
            .join();
    long hits = 0;
    long replies = 0;
    for (int round = 1; round <= rounds; round++) {
      Reduced<Long> sum = samplers.ask(Long.class, Sampler.Sample::new).reduce(0L, Long::sum).join();
      int replied = samplers.size() - sum.failures().size();
      hits += sum.partialValue(); // an estimate can do without a failed rank
      replies += replied;
      System.out.printf(
          "round %d: %d of %d ranks, pi is about %.5f%n",
          round, replied, samplers.size(), 4.0 * hits / Math.max(1, replies * darts));
    }
    return 4.0 * hits / (replies * darts);
  }
}
