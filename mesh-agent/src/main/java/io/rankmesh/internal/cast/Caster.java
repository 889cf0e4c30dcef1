package io.rankmesh.internal.cast;

import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.MessageSplitter;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Sends casts from this node. Thread-safe; no method blocks. Casts and messages that one thread
 * sends with casters of the same node reach each member in the order in which they were sent.
 */
public record Caster(Casts casts, ActorId id) implements AutoCloseable {
  /** Maximum size of the messages that are sent to one node together. */
  private static final int BYTES = 48 * 1024;

  /** Maximum number of members that fit into a frame, with their incarnations and a message. */
  private static final int MEMBERS = 1000;

  /**
   * Sends a message to every member of the group. Each member handles the message once, or it is
   * returned for that member.
   *
   * @throws IllegalArgumentException if no serializer is bound for the message's class; nothing is
   *     sent in this case
   */
  public void cast(Group group, Object message) {
    cast(group, message, Optional.empty());
  }

  /**
   * Sends the same request to every member of the group.
   *
   * @throws IllegalArgumentException as {@link #cast}, or if the message has no such slot
   */
  public void ask(Group group, Object message, CastAsk ask) {
    cast(group, message, Optional.of(ask));
  }

  /**
   * Sends every member its own message, created from its rank in the world. Throws like {@link
   * #cast}.
   */
  public void scatter(Group group, IntFunction<?> messageOf) {
    scatter(group, messageOf, Optional.empty());
  }

  /** Sends every member its own request. Throws like {@link #ask}. */
  public void askEach(Group group, IntFunction<?> messageOf, CastAsk ask) {
    scatter(group, messageOf, Optional.of(ask));
  }

  private void cast(Group group, Object message, Optional<CastAsk> ask) {
    List<Payload> payload = List.of(casts.codec.encode(message));
    check(message, ask);
    boolean isTree = !group.tree().isEmpty();
    for (Branch node : group.nodes()) {
      if (!isTree || node.node().equals(casts.self())) {
        for (List<Run<Long>> some : MessageSplitter.split(node.members().runs(), MEMBERS, r -> 1)) {
          Branch part = new Branch(node.node(), new ValueOverlay<>(some), List.of());
          send(group, part, List.of(message), payload, ask);
        }
      }
    }
    group.tree().forEach(branch -> send(group, branch, List.of(message), payload, ask));
  }

  private void scatter(Group group, IntFunction<?> messageOf, Optional<CastAsk> ask) {
    List<Runnable> sends = new ArrayList<>(); // nothing is sent unless every message can be
    for (Branch node : group.nodes()) {
      List<Addressed> all = new ArrayList<>();
      node.members()
          .forEach(
              (incarnation, rank) -> {
                Object message = messageOf.apply(rank);
                check(message, ask);
                Run<Long> member = new Run<>(rank, rank + 1, incarnation);
                all.add(new Addressed(member, message, casts.codec.encode(message)));
              });
      for (List<Addressed> part : MessageSplitter.split(all, BYTES, Addressed::size)) {
        ValueOverlay<Long> to = new ValueOverlay<>(part.stream().map(Addressed::member).toList());
        List<Payload> payloads = part.stream().map(Addressed::payload).toList();
        List<Object> messages = part.stream().map(Addressed::message).toList();
        Branch some = new Branch(node.node(), to, List.of());
        sends.add(() -> send(group, some, messages, payloads, ask));
      }
    }
    sends.forEach(Runnable::run);
  }

  /** A member, with its incarnation, and its own message. */
  private record Addressed(Run<Long> member, Object message, Payload payload) {
    int size() {
      return BYTES / MEMBERS + payload.bytes().length + payload.manifest().length();
    }
  }

  private static void check(Object message, Optional<CastAsk> ask) {
    if (ask.isPresent() && ask.get().slot() != CastAsk.OWN_REPLY_REFS) {
      Template.check(message, ask.get().slot());
    }
  }

  private void send(
      Group group, Branch to, List<?> messages, List<Payload> payloads, Optional<CastAsk> ask) {
    CastEnvelope envelope =
        new CastEnvelope(
            casts.nextId(),
            id,
            casts.self(),
            group.world(),
            group.actor(),
            to.members(),
            group.slice(),
            payloads,
            to.below(),
            false,
            ask);
    if (to.node().equals(casts.self())) {
      casts.handOutHere(envelope, messages);
    } else {
      casts.post(to.node(), id, envelope, () -> {});
    }
  }

  /** Unregisters this caster. Casts that are returned later are only counted. */
  @Override
  public void close() {
    casts.forget(id);
  }

  @Override
  public String toString() {
    return id.toString();
  }

  /**
   * Actors of the same name on ranks of a world, grouped by node.
   *
   * @param actor name of the actors on each rank
   * @param slice the part of the world; empty if the ranks do not form a slice
   * @param nodes the members on each node, with nothing below
   * @param tree the branches by which casts are forwarded to these nodes; empty if casts are sent
   *     directly to each node. The route to a node is the same for all slices, so that casts stay
   *     in order
   */
  public record Group(
      WorldId world, String actor, Optional<Slice> slice, List<Branch> nodes, List<Branch> tree) {

    /** Returns the member on a rank. */
    public ActorId member(int rank) {
      return world.proc(rank).actor(actor, 0);
    }
  }
}
