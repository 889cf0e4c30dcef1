package io.rankmesh.internal.ask;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.messaging.MailboxPort;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;

/** A proc with one actor on the node of a test kit. The actor forwards its messages to a probe. */
final class ProbeProc<M> implements LinkedProc {
  static final long LIFE = 1;

  final TestProbe<M> probe;
  private final ActorId actor;
  private final String node;
  private final MailboxPort inbox;

  ProbeProc(ActorTestKit kit, ActorId actor, Class<M> messages) {
    this.actor = actor;
    this.node = kit.system().address().toString();
    this.probe = kit.createTestProbe(messages);
    this.inbox =
        MailboxPort.plain(Router.get(kit.system()), this, actor.inbox(), messages, probe.ref());
    Links.get(kit.system()).ports().add(this);
  }

  /** Returns the proc as a snapshot lists it. */
  ProcInfo info() {
    return new ProcInfo(
        id(),
        incarnation(),
        node,
        100,
        new ProcAddress(node + "/user/agent-" + id().rank().value()),
        Labels.none(),
        Events.ALIVE,
        Optional.empty(),
        List.of());
  }

  boolean owesReply() {
    return inbox.requests().isAnyAwaited();
  }

  /** Ends the actor. */
  void close() {
    inbox.close(Optional.empty());
  }

  @Override
  public ProcId id() {
    return actor.owner();
  }

  @Override
  public Incarnation incarnation() {
    return new Incarnation(LIFE, 1);
  }

  @Override
  public Optional<InboundPort> find(PortId port) {
    return port.equals(actor.inbox()) && !inbox.isClosed() ? Optional.of(inbox) : Optional.empty();
  }

  @Override
  public FailureCause missing(PortId port) {
    return new NoSuchName(port.owner());
  }
}
