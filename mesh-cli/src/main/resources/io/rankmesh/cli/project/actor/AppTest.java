package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rankmesh.World;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import org.junit.jupiter.api.Test;

/** Runs the program's ranks inside the test's JVM. */
@MeshTest
class AppTest {
  @Test
  void estimatesPiOnFourRanks(TestMesh mesh) {
    World world = mesh.world("slot=4");

    assertEquals(3.14, App.estimate(world, 1_000_000, 1), 0.01);
  }

  @Test
  void continuesAfterARankFails(TestMesh mesh) {
    World world = mesh.world("slot=4");
    mesh.failNext(world, 3);

    assertEquals(3.14, App.estimate(world, 1_000_000, 2), 0.01);
  }
}
