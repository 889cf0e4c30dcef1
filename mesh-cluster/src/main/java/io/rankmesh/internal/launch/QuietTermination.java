package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.event.EventStream;
import akka.event.Logging;
import java.util.concurrent.CompletableFuture;

/**
 * Limits Akka's log to errors in the last steps of a shutdown, when Artery aborts its connections
 * and warns of each. Only the mesh's own ActorSystems load this extension, and it leaves their
 * debug log complete.
 */
public final class QuietTermination extends ExtensionId<Extension> {
  private static final QuietTermination INSTANCE = new QuietTermination();

  private QuietTermination() {}

  /** Called by Akka. */
  public static QuietTermination getInstance() {
    return INSTANCE;
  }

  @Override
  public Extension createExtension(ActorSystem<?> system) {
    EventStream log = system.classicSystem().eventStream();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "mesh-quiet-termination",
            () -> {
              if (log.logLevel() < Logging.DebugLevel()) {
                log.setLogLevel(Math.min(log.logLevel(), Logging.ErrorLevel()));
              }
              return CompletableFuture.completedFuture(Done.getInstance());
            });
    return new Extension() {};
  }
}
