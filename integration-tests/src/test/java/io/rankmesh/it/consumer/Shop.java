package io.rankmesh.it.consumer;

import akka.actor.typed.ActorSystem;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import java.util.concurrent.CompletableFuture;

/** An application with its own cluster. The example of docs/how-to/embed.md. */
public final class Shop {
  private Shop() {}

  public static CompletableFuture<World> start(ActorSystem<?> shop) {
    Mesh mesh = Mesh.get(shop);
    return mesh.createWorld(WorldSpec.named("prices").shape("host=1,slot=2").jvm());
  }
}
