package io.rankmesh.internal.launch;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.event.EventStream;
import akka.event.Logging;
import com.typesafe.config.Config;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps Artery from logging warnings or hanging when the ActorSystem terminates. Only the mesh's
 * own ActorSystems load this extension.
 *
 * <p>At shutdown, Artery 2.8 aborts its streams and warns of each, so Akka's log is then limited to
 * errors, unless it is a debug log. Artery also waits for the streams. If the inbound control
 * stream stops first, an outbound one completes normally instead. TLS ignores that completion, so
 * Artery would wait forever in about one of twenty shutdowns.
 */
public final class ArteryTermination extends ExtensionId<Extension> {
  private static final ArteryTermination INSTANCE = new ArteryTermination();
  private static final String CONNECTIONS = "/system/Materializers/*/TLS-for-remote-*";
  private static final Duration MARGIN = Duration.ofMillis(200);

  private enum Step {
    TERMINATING,
    OVERDUE
  }

  private ArteryTermination() {}

  /** Called by Akka. */
  public static ArteryTermination getInstance() {
    return INSTANCE;
  }

  @Override
  public Extension createExtension(ActorSystem<?> system) {
    Config artery = system.settings().config().getConfig("akka.remote.artery");
    if (artery.getString("transport").equals("tls-tcp")) {
      Duration delay = artery.getDuration("advanced.shutdown-flush-timeout").plus(MARGIN);
      system.systemActorOf(
          closer((ExtendedActorSystem) system.classicSystem(), delay),
          "mesh-tls-termination",
          MeshProps.DEFAULT);
    }
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "mesh-quiet-termination",
            () -> quiet(system));
    return new Extension() {};
  }

  private static CompletableFuture<Done> quiet(ActorSystem<?> system) {
    EventStream log = system.classicSystem().eventStream();
    if (log.logLevel() < Logging.DebugLevel()) {
      log.setLogLevel(Math.min(log.logLevel(), Logging.ErrorLevel()));
    }
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  /**
   * Returns an actor that closes the TLS connections once the user guardian has been stopped for
   * {@code delay}. Run it as a system actor, because those outlive Artery.
   */
  private static Behavior<Step> closer(ExtendedActorSystem system, Duration delay) {
    return Behaviors.setup(context -> {
      context.watchWith(Adapter.toTyped(system.guardian()), Step.TERMINATING);
      return Behaviors.receiveMessage(step -> {
        if (step == Step.OVERDUE) {
          system.actorSelection(CONNECTIONS).tell(PoisonPill.getInstance(), ActorRef.noSender());
        }
        context.scheduleOnce(delay, context.getSelf(), Step.OVERDUE);
        return Behaviors.same();
      });
    });
  }
}
