package com.example;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.testkit.*;
import org.junit.jupiter.api.Test;

@MeshTest
class GreeterTest {
  @Test
  void greetsFromItsRank(TestMesh mesh) {
    var greeters = Greeter.init(mesh.system());
    TestProbe<String> probe = TestProbe.create(mesh.system());

    greeters.at(2).cast(new Greeter.Greet("Ann", probe.ref()));

    probe.expectMessage("Hello Ann from rank 2");
  }
}
