package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.controlplane.Membership.Presence;
import io.rankmesh.internal.downing.CreatorProbe;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class CreatorProbeTest {
  @AutoClose private final Nodes nodes = new Nodes();
  @AutoClose private final Outside outside = new Outside();

  @Test
  @DisplayName("SA-3: a probe tells a running subscriber from a closed one and from an exit")
  void findsWhatIsLeftOfACreator() {
    ActorSystem<Void> control = nodes.node();
    ActorSystem<Void> driver = outside.client("remote");
    ActorRef<String> subscriber =
        driver.systemActorOf(
            Behaviors.<String>receiveMessage(any -> Behaviors.stopped()), "watch", Props.empty());
    String reference = ActorRefResolver.get(driver).toSerializationFormat(subscriber);
    CreatorProbe probe =
        new CreatorProbe(control, ActorRefResolver.get(control).resolveActorRef(reference));
    expect(probe, Presence.RESPONSIVE);

    subscriber.tell("stop");
    expect(probe, Presence.UNSUBSCRIBED);

    driver.terminate();
    expect(probe, Presence.GONE);
  }

  @Test
  @DisplayName(
      "SA-3: a creator is gone once its node is removed, but a later member at that address is not")
  void tellsARemovedMemberFromItsSuccessor() {
    ActorSystem<Void> control = nodes.node();
    int port = ReservedPorts.next();
    ActorSystem<Void> removed = nodes.node(port);
    Nodes.join(control, removed);
    Nodes.leave(removed);
    ActorSystem<Void> successor = nodes.node(port); // the open port hides the exit
    CreatorProbe probe = probeOf(successor, control);
    expect(probe, Presence.GONE);

    Nodes.joinTo(Nodes.address(control), successor);

    expect(probe, Presence.RESPONSIVE);
  }

  private static CreatorProbe probeOf(ActorSystem<Void> node, ActorSystem<Void> control) {
    ActorRef<String> subscriber =
        node.systemActorOf(Behaviors.<String>ignore(), "watch", Props.empty());
    String reference = ActorRefResolver.get(node).toSerializationFormat(subscriber);
    return new CreatorProbe(control, ActorRefResolver.get(control).resolveActorRef(reference));
  }

  private static void expect(CreatorProbe probe, Presence presence) {
    Waiting.untilAsserted(
        () -> assertThat(get(probe.check().toCompletableFuture())).isEqualTo(presence));
  }
}
