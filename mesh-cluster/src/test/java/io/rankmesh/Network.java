package io.rankmesh;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.remote.RemoteActorRefProvider;
import io.rankmesh.testing.Waiting;
import scala.jdk.javaapi.FutureConverters;

/**
 * Cuts and restores the link between two nodes, as Akka's multi-node test kit does. The node needs
 * {@code akka.remote.artery.advanced.test-mode}.
 */
public final class Network {
  /** The prefix of the commands' class names, which scripts/PekkoEdition.java replaces. */
  private static final String COMMANDS = "akka.remote.testkit.";

  private Network() {}

  /** Drops all messages in both directions. */
  public static void disconnect(ActorSystem<?> node, Address other) {
    throttle(node, other, "Blackhole$");
  }

  public static void reconnect(ActorSystem<?> node, Address other) {
    throttle(node, other, "Unthrottled$");
  }

  private static void throttle(ActorSystem<?> node, Address other, String mode) {
    var provider = (RemoteActorRefProvider) ((ExtendedActorSystem) node.classicSystem()).provider();
    try {
      Object command =
          Class.forName(COMMANDS + "SetThrottle")
              .getConstructors()[0]
              .newInstance(other, scalaObject("Direction$Both$"), scalaObject(mode));
      Waiting.get(FutureConverters.asJava(provider.transport().managementCommand(command)));
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static Object scalaObject(String name) throws ReflectiveOperationException {
    return Class.forName(COMMANDS + name).getField("MODULE$").get(null);
  }
}
