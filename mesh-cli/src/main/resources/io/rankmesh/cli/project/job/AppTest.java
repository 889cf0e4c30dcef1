package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import org.junit.jupiter.api.Test;

/** Runs the job's ranks inside the test's JVM. */
@MeshTest
class AppTest {
  @Test
  void computesPiOnFourRanks(TestMesh mesh) {
    assertEquals(Math.PI, App.pi(mesh.world("slot=4"), 1_000), 1e-6);
  }
}
