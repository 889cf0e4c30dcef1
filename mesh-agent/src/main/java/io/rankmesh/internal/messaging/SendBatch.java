package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.protocol.routing.MessageBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The envelopes that one thread is sending. Those for one other node travel together. */
final class SendBatch {
  private final Router router;
  private final Map<String, List<Outgoing>> byNode = new HashMap<>();
  private final List<Runnable> refusals = new ArrayList<>();

  SendBatch(Router router) {
    this.router = router;
  }

  void refuse(Outgoing message, FailureCause why) {
    refusals.add(() -> message.returned(why));
  }

  /** Counts a message towards the node's limits. Returns false if it is refused instead. */
  boolean admit(Outgoing message) {
    var overflow = router.links.sendMemory().admitQueued(message);
    overflow.ifPresent(why -> refuse(message, why));
    return overflow.isEmpty();
  }

  void add(Outgoing message, int position, Location.Running to, Outbox.Bodies bodies) {
    boolean isHere = to.node().equals(router.links.self());
    Outgoing ready;
    try {
      ready = bodies.on(position, to.node()).map(message::withBody).orElse(message);
      MessageBody body = ready.envelope().body();
      if (!isHere && body.payload().isEmpty()) {
        ready = ready.withBody(router.serialize(body.message()));
      }
    } catch (Throwable e) { // from the application's function that creates the request
      String why = "its rank has moved, and it could not be created again: ";
      refuse(message, new MemberUnavailable(why + Throwables.readable(e)));
      return;
    }
    ready.bind(to.incarnation());
    if (!isHere) {
      byNode.computeIfAbsent(to.node(), _ -> new ArrayList<>()).add(ready);
      return;
    }
    Outgoing local = ready;
    InboundPort found = router.links.ports().find(local.target());
    if (!(found instanceof MailboxPort port)) {
      refuse(local, found.whyClosed().orElseThrow());
    } else if (admit(local)) {
      port.receive(local).ifPresent(why -> refuse(local, why));
    }
  }

  void send() {
    byNode.forEach((node, messages) -> router.links.to(node).post(messages));
  }

  /** Call it when the envelopes are on their way, because a return handler may block or send. */
  void returnRefused() {
    refusals.forEach(Runnable::run);
  }
}
