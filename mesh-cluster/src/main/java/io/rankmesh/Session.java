package io.rankmesh;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.ask.SessionState;
import io.rankmesh.internal.messaging.CallerSession;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/**
 * The asks that belong to one query, such as a search and the fetch of its hits. Thread-safe.
 *
 * <pre>{@code
 * Session search = index.session(Duration.ofSeconds(1)).withKey(userId);
 * index.ask(Hits.class, to -> new Find(words, to)).in(search).asReplicaRead().gather()
 *     .thenCompose(hits ->
 *         index.forKeys(best(hits)).ask(Texts.class, Fetch::new).in(search).asReplicaRead().gather());
 * }</pre>
 *
 * <p>The asks may go to any actor mesh. They have:
 *
 * <ul>
 *   <li><b>One deadline.</b> Each has the time that the earlier ones have left.
 *   <li><b>One priority.</b> In an overload, members skip whole sessions, and prefer one that has
 *       got a value before.
 *   <li><b>The same replicas.</b> A {@linkplain Ask#asReplicaRead read} goes to the replica that
 *       has answered the last one, as long as that is healthy. Only the first read of a session
 *       without a key may be hedged.
 * </ul>
 *
 * <p>A session needs no closing. Start a new one for each query. {@link #withKey} and {@link
 * #withPriority} return views, which share all else with this object.
 */
public final class Session {
  private static final int MAX_PRIORITY = 100;

  final SessionState state;
  final int priority;
  final OptionalInt key;

  private Session(SessionState state, int priority, OptionalInt key) {
    this.state = state;
    this.priority = priority;
    this.key = key;
  }

  static Session start(LongSupplier clock, Optional<Duration> timeout) {
    return new Session(SessionState.start(clock, timeout), 0, OptionalInt.empty());
  }

  /**
   * Returns the session of a request that a member is working on. The member can read the time that
   * is left, and send asks on behalf of the request, which inherit its deadline, priority, key and
   * cancellation. A request that is in no session counts as one of its own.
   *
   * <p>Call this on the member's node, on any thread, before you reply. A call after the reply
   * returns a session that has no time left.
   *
   * @param replyTo the reference from the request. If that is no ask of the mesh, as in a unit
   *     test, the session has no deadline, and each of its asks has its own timeout.
   */
  public static Session of(ActorRef<?> replyTo) {
    return CallerSession.of(replyTo)
        .map(caller -> caller.viewAs(Session.class, Session::continuing))
        .orElseGet(() -> start(() -> 0, Optional.empty()));
  }

  private static Session continuing(CallerSession caller) {
    return new Session(
        SessionState.continuing(caller), caller.header().priority(), caller.header().affinity());
  }

  /**
   * Returns this session with a key that selects its replicas, like the {@code preference} of
   * Elasticsearch. All sessions with that key, on any node, read from the same replicas while these
   * are healthy. So the pages of a result fit together, even if replicas score differently.
   *
   * @param key such as the id of a user. Use many different ones, so that the load spreads.
   */
  public Session withKey(String key) {
    return new Session(state, priority, OptionalInt.of(requireNonNull(key, "key").hashCode()));
  }

  /**
   * Returns this session with a priority. Members skip asks of a lower priority if that keeps those
   * of a higher one in time, whatever their timeouts.
   *
   * @param priority from -100 to 100. The default is 0, also for an ask without a session.
   */
  public Session withPriority(int priority) {
    if (priority < -MAX_PRIORITY || priority > MAX_PRIORITY) {
      throw new IllegalArgumentException(
          "a priority is from -%1$s to %1$s, not %2$s".formatted(MAX_PRIORITY, priority));
    }
    return new Session(state, priority, key);
  }

  /**
   * Returns the time until the deadline, at most 10 days. It is zero after the deadline, and after
   * a cancellation. A member must leave some of it for the way of its reply.
   */
  public Duration timeLeft() {
    return state.timeLeft();
  }

  /**
   * Cancels the open asks of this session, and all later ones. Members skip those that they have
   * not begun, and have no {@linkplain #timeLeft time left} for the others.
   */
  public void cancel() {
    state.cancel();
  }

  /**
   * Returns whether different replicas of a shard have answered the reads of this session. One that
   * the mesh has restarted or moved counts as another. Check this after a request that refers to
   * the state of one replica, such as its internal ids.
   */
  public boolean hasFailedOver() {
    return state.replicas().hasFailedOver();
  }

  /**
   * Returns which replicas have answered the reads of this session, for each shard of a service. To
   * notice a failover between two sessions, such as two pages, compare their results.
   *
   * @return their names by shard. A name is the same on all nodes, and changes when the mesh
   *     restarts or moves the member.
   */
  public SortedMap<Integer, String> replicas(ActorMesh<?> service) {
    return state.replicas().answerers(service.world().id());
  }
}
