package io.rankmesh;

import io.rankmesh.Greeter.Greet;
import io.rankmesh.Greeter.Greeting;
import io.rankmesh.Greeter.Params;
import java.util.List;

/** The example of the README. */
final class ReadmeExample {
  private ReadmeExample() {}

  static List<Greeting> greet() {
    try (LocalMesh local = LocalMesh.start(Greeter.TYPE)) {
      WorldSpec spec = WorldSpec.named("hello").withShape("row=2,column=2").withProcsPerHost(4);
      World world = local.mesh().createWorld(spec).join();
      ActorMesh<Greet> greeters = world.spawn("greeter", Greeter.TYPE, new Params("Hello")).join();
      Gathered<Greeting> replies =
          greeters.ask(Greeting.class, replyTo -> new Greet("Ann", replyTo)).gather().join();
      return replies.valuesOrThrow().values();
    }
  }
}
