package com.example;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;

/** Computes pi on four ranks, as the integral of 4 / (1 + x * x) from 0 to 1. */
public final class App {
  private App() {}

  public static void main(String[] args) {
    // Two hosts with two ranks each. The ranks of a host share a JVM.
    WorldSpec spec = WorldSpec.named("my-app").withShape("host=2,slot=2").withSharedJvms();
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(spec).join();
      try {
        System.out.println("pi is about " + pi(world, 100_000_000));
      } finally {
        world.stop().join();
      }
    }
  }

  static double pi(World world, int steps) {
    return Compute.on(world)
        .run(
            rank -> {
              double part = 0;
              for (int i = rank.index(); i < steps; i += rank.size()) {
                double x = (i + 0.5) / steps;
                part += 4 / (1 + x * x) / steps;
              }
              System.out.println("my part is " + part);
              return rank.allReduce(part, Op.SUM);
            })
        .join()
        .get(0);
  }
}
