package io.rankmesh.internal.client;

import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.Identify;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Forwards the messages of an attached application to the control plane, through one of several
 * nodes. Fails over to the next node if one does not reply. Messages may be lost in the meantime;
 * requests are retried.
 *
 * <p>Akka drops all messages to a node that has terminated, even after it has restarted, until the
 * node has replied to an {@link ActorSelection}. It keeps the messages to a node that has never
 * replied, and would deliver them to whichever mesh starts there, so such a node gets no requests.
 */
final class ContactPoints {
  /** How long a node may be unresponsive before the next one is tried. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private final List<String> nodes;
  private final InstantSource clock;
  private final Set<Object> hasReplied = new HashSet<>(Set.of(0)); // indexes of nodes
  private volatile int current; // written by the actor
  private long askedAt;
  private boolean isSilent;

  /**
   * @param nodes addresses of the nodes; the first one has replied, and is used first
   */
  ContactPoints(List<String> nodes, InstantSource clock) {
    this.nodes = nodes;
    this.clock = clock;
  }

  /** Returns the address of the node in use. Thread-safe. */
  String current() {
    return nodes.get(current);
  }

  /** Returns the behavior of the actor that forwards the messages. */
  Behavior<SystemMessage> behavior() {
    Behavior<Object> behavior =
        Behaviors.setup(
            context -> {
              IntStream.range(1, nodes.size()).forEach(node -> identify(node, context));
              return Behaviors.receiveMessage(
                  message -> {
                    if (message instanceof ActorIdentity reply) {
                      hasReplied.add(reply.correlationId());
                      isSilent &= !reply.correlationId().equals(current);
                    } else {
                      forward(message, context);
                    }
                    return Behaviors.same();
                  });
            });
    return behavior.narrow();
  }

  private void forward(Object message, ActorContext<?> context) {
    long now = clock.millis();
    if (isSilent && now - askedAt > SILENCE.toMillis()) {
      failOver(context);
    }
    if (!isSilent) {
      isSilent = true;
      askedAt = now;
    }
    identify(current, context);
    NodeActors.receptionists(context.getSystem(), current()).tell(message, ActorRef.noSender());
  }

  /** Skips the nodes that have never replied, and asks them again. */
  private void failOver(ActorContext<?> context) {
    int next = (current + 1) % nodes.size();
    for (; !hasReplied.contains(next); next = (next + 1) % nodes.size()) {
      identify(next, context);
    }
    current = next;
    isSilent = false;
  }

  private void identify(int node, ActorContext<?> context) {
    NodeActors.receptionists(context.getSystem(), nodes.get(node))
        .tell(new Identify(node), Adapter.toClassic(context.getSelf()));
  }
}
