package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The members of an actor mesh to which some keys belong, each with its keys. Get it from {@link
 * ActorMesh#forKeys}. Immutable.
 *
 * <pre>{@code
 * store.forKeys(ids).ask(Texts.class, Get::new).gather(); // record Get(List<String> ids, ActorRef<Texts> replyTo)
 * }</pre>
 *
 * <p>A result has one entry for each of these members or shards, in the order of {@link #groups}.
 * Without any key, nobody is asked, and the result has no entries.
 *
 * @param <K> type of the keys, or of the items that have them
 * @param <M> type of the messages that the members accept
 */
public final class KeyedSlice<K, M> {
  private final ActorMesh<M> members;
  private final List<List<K>> groups;

  /**
   * @param members has a rank for each group, or any ranks if there is none
   */
  KeyedSlice(ActorMesh<M> members, List<List<K>> groups) {
    this.members = members;
    this.groups = groups;
  }

  /**
   * Returns the keys of each member or shard, by ascending rank. Within a group, they keep their
   * order and their duplicates.
   */
  public List<List<K>> groups() {
    return groups;
  }

  /**
   * Prepares a request like {@link ActorMesh#askEach}.
   *
   * @param message creates a member's message from its keys and a {@code replyTo} reference
   */
  public <R> Ask<R> ask(Class<R> replies, BiFunction<List<K>, ActorRef<R>, M> message) {
    return unlessEmpty(members.askEach(replies, (rank, to) -> message.apply(groups.get(rank), to)));
  }

  /** Prepares a request like {@link #ask}, with replies as for {@link ActorMesh#askWithStatus}. */
  public <R> Ask<R> askWithStatus(
      Class<R> values, BiFunction<List<K>, ActorRef<StatusReply<R>>, M> message) {
    return unlessEmpty(
        members.askEachWithStatus(values, (rank, to) -> message.apply(groups.get(rank), to)));
  }

  private <R> Ask<R> unlessEmpty(Ask<R> ask) {
    return groups.isEmpty() ? ask.toNobody() : ask;
  }
}
