package io.rankmesh.internal.launch;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;

/**
 * Closes the TLS connections that keep an ActorSystem from terminating.
 *
 * <p>At shutdown, Artery 2.8 aborts its streams and waits for them. If the inbound control stream
 * stops first, an outbound one completes normally instead. TLS ignores that completion, so Artery
 * waits forever. This happens in about one of twenty shutdowns.
 */
public final class TlsTermination extends ExtensionId<Extension> {
  private static final TlsTermination INSTANCE = new TlsTermination();
  private static final String CONNECTIONS = "/system/Materializers/*/TLS-for-remote-*";
  private static final Duration MARGIN = Duration.ofMillis(200);

  private enum Step {
    TERMINATING,
    OVERDUE
  }

  private TlsTermination() {}

  /** Called by Akka. */
  public static TlsTermination getInstance() {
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
    return new Extension() {};
  }

  /**
   * Returns an actor that closes the TLS connections once the user guardian has been stopped for
   * {@code delay}. Run it as a system actor, because those outlive Artery.
   */
  private static Behavior<Step> closer(ExtendedActorSystem system, Duration delay) {
    return Behaviors.setup(
        context -> {
          context.watchWith(Adapter.toTyped(system.guardian()), Step.TERMINATING);
          return Behaviors.receiveMessage(
              step -> {
                if (step == Step.OVERDUE) {
                  system
                      .actorSelection(CONNECTIONS)
                      .tell(PoisonPill.getInstance(), ActorRef.noSender());
                }
                context.scheduleOnce(delay, context.getSelf(), Step.OVERDUE);
                return Behaviors.same();
              });
        });
  }
}
