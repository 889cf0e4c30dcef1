package io.rankmesh.internal.proc.addressing;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.messaging.Delivery;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The ports of one actor or client. */
public class ActorPorts implements Ports {
  private final ActorId id;
  private final ProcMessaging proc;
  private final Supplier<Optional<Delivery>> current;
  private final Optional<Rendezvous> rendezvous;
  private final AtomicLong nextPort = new AtomicLong(PortId.INBOX + 1);

  /**
   * Creates the ports.
   *
   * @param current returns the delivery of the message that is being handled
   * @param rendezvous empty for a client
   */
  ActorPorts(
      ActorId id,
      ProcMessaging proc,
      Supplier<Optional<Delivery>> current,
      Optional<Rendezvous> rendezvous) {
    this.id = id;
    this.proc = proc;
    this.current = current;
    this.rendezvous = rendezvous;
  }

  /** Returns the rendezvous of an actor; empty for a client, and for an actor without a mesh. */
  public static Optional<Rendezvous> rendezvous(Ports ports) {
    return ports instanceof ActorPorts own ? own.rendezvous : Optional.empty();
  }

  @Override
  public ActorId id() {
    return id;
  }

  @Override
  public void send(PortId destination, Object message) {
    send(destination, message, Labels.none());
  }

  @Override
  public void send(PortId destination, Object message, Labels headers) {
    proc.send(id, destination, message, headers);
  }

  @Override
  public CompletableFuture<Done> deliver(PortId destination, Object message) {
    return proc.deliver(id, destination, message);
  }

  @Override
  public <M> PortId open(Class<M> messages, ActorRef<M> receiver) {
    PortId port = id.port(nextPort.getAndIncrement());
    proc.open(port, messages, receiver);
    return port;
  }

  @Override
  public void close(PortId port) {
    if (port.owner().equals(id)) {
      proc.close(port);
    }
  }

  @Override
  public void onReturned(ActorRef<Undeliverable> receiver) {
    proc.listen(id, receiver);
  }

  @Override
  public Optional<CastPoint> currentCast() {
    return current.get().flatMap(Delivery::cast);
  }

  @Override
  public Labels currentHeaders() {
    return current.get().map(Delivery::headers).orElse(Labels.none());
  }

  @Override
  public String toString() {
    return "ports of " + id;
  }
}
