package com.example;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.testkit.*;
import org.junit.jupiter.api.Test;

@MeshTest
class GreeterTest {
  @Test
  void greetsFromItsRank(TestMesh mesh) {
    var greeters = mesh.world("slot=4").spawn("greeter", Greeter.TYPE, "Hello").join();
    TestProbe<String> probe = TestProbe.create(mesh.system());

    greeters.at(2).cast(new Greeter.Greet("Ann", probe.ref()));

    probe.expectMessage("Hello Ann from rank 2");
  }
}
