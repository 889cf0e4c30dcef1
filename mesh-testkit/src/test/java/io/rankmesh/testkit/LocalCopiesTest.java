package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.ServiceSpec;
import org.junit.jupiter.api.Test;

/** A member on the sender's node sees what one on another node would. */
class LocalCopiesTest {
  record Greet(@JsonIgnore String name, boolean isForwarded, ActorRef<String> replyTo)
      implements MeshSerializable {}

  private static final ServiceSpec<Greet> GREETER =
      ServiceSpec.of(
          "greeter",
          "part=1",
          Greet.class,
          spawn ->
              Behaviors.receiveMessage(greet -> {
                if (greet.isForwarded()) {
                  spawn
                      .ports()
                      .send(spawn.ports().id().inbox(), new Greet("Bob", false, greet.replyTo()));
                } else {
                  greet.replyTo().tell("hello " + greet.name());
                }
                return Behaviors.same();
              }));

  private static void assertGetsCopies(ActorMesh<Greet> greeter) {
    greet(
        greeter, /* isForwarded= */ false); // a request that waits for its member is always copied

    assertThat(greet(greeter, /* isForwarded= */ false)).isEqualTo("hello null");
    assertThat(greet(greeter, /* isForwarded= */ true)).as("by name").isEqualTo("hello null");
  }

  private static String greet(ActorMesh<Greet> greeter, boolean isForwarded) {
    return get(greeter.ask(String.class, replyTo -> new Greet("Ann", isForwarded, replyTo)).one());
  }

  @Test
  void theMembersOfATestActorMeshGetCopies() {
    ActorTestKit kit = ActorTestKit.create();
    try (TestActorMesh<Greet> greeter = TestActorMesh.of(kit, GREETER)) {
      assertGetsCopies(greeter.handle());
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void theMembersOfATestMeshGetCopies() {
    try (TestMesh mesh = TestMesh.start()) {
      assertGetsCopies(Mesh.get(mesh.nodes().getFirst()).service(GREETER));
    }
  }
}
