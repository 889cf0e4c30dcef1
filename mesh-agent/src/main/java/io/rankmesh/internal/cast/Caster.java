package io.rankmesh.internal.cast;

import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.cast.SentCast.Part;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Sends casts from this node. Thread-safe; no method blocks. Casts and messages that one thread
 * sends with casters of the same node reach each member in the order in which they were sent.
 *
 * @param onReturned receives a cast once for each member that it cannot be delivered to; called on
 *     any thread, must not block
 */
public record Caster(Casts casts, ActorId id, Consumer<Undeliverable> onReturned) {
  /**
   * Sends a message to every member of the group. Each member handles the message once, or it is
   * returned for that member.
   *
   * @throws IllegalArgumentException if the message cannot be serialized or is too large; nothing
   *     is sent in this case
   */
  public void cast(Group group, Object message) {
    cast(group, message, Optional.empty(), /* isAwaited= */ false);
  }

  /**
   * Casts a message whose sender waits. The {@link SentCast#outcome} completes when all members
   * have an outcome, and fails if the message was returned for any of them. Throws like {@link
   * #cast}.
   */
  public SentCast deliver(Group group, Object message) {
    return cast(group, message, Optional.empty(), /* isAwaited= */ true);
  }

  /**
   * Sends the same request to every member of the group.
   *
   * @param ask creates the ask from the {@link SentCast#transferBytes}
   * @throws IllegalArgumentException as {@link #cast}, or if the message has no such slot
   */
  public SentCast ask(Group group, Object message, LongFunction<CastAsk> ask) {
    return cast(group, message, Optional.of(ask), /* isAwaited= */ false);
  }

  /**
   * Sends every member its own message, created from its rank in the world. Throws like {@link
   * #cast}.
   */
  public void scatter(Group group, IntFunction<?> messageOf) {
    scatter(group, messageOf, Optional.empty(), /* isAwaited= */ false);
  }

  /** Scatters messages whose sender waits, as in {@link #deliver}. */
  public SentCast deliverEach(Group group, IntFunction<?> messageOf) {
    return scatter(group, messageOf, Optional.empty(), /* isAwaited= */ true);
  }

  /** Sends every member its own request. Throws like {@link #ask}. */
  public SentCast askEach(Group group, IntFunction<?> messageOf, LongFunction<CastAsk> ask) {
    return scatter(group, messageOf, Optional.of(ask), /* isAwaited= */ false);
  }

  /**
   * Sends every member a request that depends on its node. Throws like {@link #ask}.
   *
   * @param onNode creates the request from the rank and the node
   */
  public SentCast askEach(
      Group group, BiFunction<Integer, String, ?> onNode, LongFunction<CastAsk> ask) {
    Map<Integer, String> nodes = new HashMap<>();
    group.nodes().forEach(at -> at.members().ranks().forEach(rank -> nodes.put(rank, at.node())));
    IntFunction<?> messageOf = rank -> onNode.apply(rank, nodes.get(rank));
    return scatter(group, messageOf, Optional.of(ask), /* isAwaited= */ false);
  }

  private SentCast cast(
      Group group, Object message, Optional<LongFunction<CastAsk>> askOfSize, boolean isAwaited) {
    Payload payload = casts.codec.encode(message);
    long transferBytes = payload.size() * group.nodes().size();
    Optional<CastAsk> ask = askOfSize.map(create -> create.apply(transferBytes));
    ask.ifPresent(asked -> Template.check(message, asked));
    List<Part> parts = new ArrayList<>();
    for (NodeMembers node : group.nodes()) {
      parts.add(new Part(node, List.of(message), List.of(payload)));
    }
    MessageBody body = body(message, payload);
    return new SentCast(this, group, rank -> body, payload.size(), transferBytes, ask, isAwaited)
        .send(parts);
  }

  /** Sends nothing unless every message can be sent. */
  private SentCast scatter(
      Group group,
      IntFunction<?> messageOf,
      Optional<LongFunction<CastAsk>> askOfSize,
      boolean isAwaited) {
    Map<Integer, MessageBody> bodies = new HashMap<>();
    List<Part> parts = new ArrayList<>();
    long size = 0;
    Optional<Payload> previous = Optional.empty();
    for (NodeMembers node : group.nodes()) {
      List<Addressed> all = address(node, messageOf, previous);
      previous = lastPayload(all);
      for (Addressed one : all) {
        bodies.put(one.member().start(), body(one.message(), one.payload()));
        size += one.payload().size();
      }
      batches(all).forEach(batch -> parts.add(part(node.node(), batch)));
    }
    long transferBytes = size;
    Optional<CastAsk> ask = askOfSize.map(create -> create.apply(transferBytes));
    for (Part part : parts) {
      ask.ifPresent(asked -> part.messages().forEach(message -> Template.check(message, asked)));
    }
    return new SentCast(this, group, bodies::get, size, transferBytes, ask, isAwaited).send(parts);
  }

  /** A member, with its incarnation, and its own message. */
  private record Addressed(Run<Long> member, Object message, Payload payload) {}

  /**
   * Creates and serializes the messages for one node. Messages often differ only in a small part,
   * such as the reply reference, so a large array that equals that of the previous one is kept
   * once.
   */
  private List<Addressed> address(
      NodeMembers node, IntFunction<?> messageOf, Optional<Payload> previous) {
    List<Addressed> all = new ArrayList<>();
    node.members()
        .forEach(
            (incarnation, rank) -> {
              Object message = messageOf.apply(rank);
              Run<Long> member = new Run<>(rank, rank + 1, incarnation);
              Payload own = casts.codec.encode(message);
              Payload payload =
                  lastPayload(all).or(() -> previous).map(own::sharingAttachmentsWith).orElse(own);
              all.add(new Addressed(member, message, payload));
            });
    return all;
  }

  private static Optional<Payload> lastPayload(List<Addressed> all) {
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(all.size() - 1).payload());
  }

  /**
   * Groups the messages for one node. A batch is complete when it exhausts the credit of a link, so
   * that the node need not hold all messages of a huge scatter at once. Smaller batches would be
   * taken for a backlog of casts.
   */
  private List<List<Addressed>> batches(List<Addressed> all) {
    List<List<Addressed>> batches = new ArrayList<>();
    int first = 0;
    long bytes = 0;
    for (int end = 1; end <= all.size(); end++) {
      bytes += all.get(end - 1).payload().size();
      if (bytes >= casts.links.settings().credit() || end == all.size()) {
        batches.add(all.subList(first, end));
        first = end;
        bytes = 0;
      }
    }
    return batches;
  }

  private static Part part(String node, List<Addressed> batch) {
    ValueOverlay<Long> members = new ValueOverlay<>(batch.stream().map(Addressed::member).toList());
    return new Part(
        new NodeMembers(node, members),
        batch.stream().map(Addressed::message).toList(),
        batch.stream().map(Addressed::payload).toList());
  }

  private MessageBody body(Object message, Payload payload) {
    return MessageBody.serialized(
        message.getClass(), payload, kept -> casts.codec.decode(kept, Object.class));
  }

  /** Calls the user's handler, whose failure must not stop the link on whose thread it runs. */
  void returnToSender(Undeliverable message) {
    try {
      onReturned.accept(message);
    } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions and their own errors
      casts.links.undelivered().add(message + "; its handler has failed: " + e);
    }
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
   * @param nodes the members on each node
   */
  public record Group(WorldId world, String actor, Optional<Slice> slice, List<NodeMembers> nodes) {

    /**
     * The incarnation of a member whose proc is not known yet. It is listed on the sender's node,
     * which rejects its messages at once, so that they are returned.
     */
    public static final long NO_PROC = Long.MIN_VALUE;

    /** Returns the member on a rank. */
    public ActorId member(int rank) {
      return world.proc(rank).actor(actor, 0);
    }
  }
}
