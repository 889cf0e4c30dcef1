package io.rankmesh.internal.link;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The nodes whose messages a restarting actor has rejected. It rejects their later casts and
 * messages by name as well, until they probe it. Otherwise a message that arrives just after a
 * successor has opened would overtake those that are on their way back. Thread-safe.
 */
public final class RejectedSenders {
  private final Map<Key, Long> rejectedAt = new ConcurrentHashMap<>();

  /**
   * A sender and its destination.
   *
   * @param origin unique id of the sender's node
   * @param incarnation start number of the actor's proc
   */
  public record Key(long origin, ActorId actor, long incarnation) {}

  public void add(Key key, long now) {
    rejectedAt.put(key, now);
  }

  /** The key is only created while a sender is rejected, which is rare. */
  public boolean contains(Supplier<Key> key) {
    return !rejectedAt.isEmpty() && rejectedAt.containsKey(key.get());
  }

  public void remove(Key key) {
    rejectedAt.remove(key);
  }

  /** Forgets the senders that have had the time to learn of a rejection, or to give up. */
  public void forgetBefore(long nanos) {
    rejectedAt.values().removeIf(at -> at - nanos < 0);
  }

  /** Returns the inbox of an actor for the messages by name of one node. */
  InboundPort guard(InboundPort inbox, Key key) {
    return new InboundPort() {
      @Override
      public Arrival read(Payload payload) {
        Arrival arrival = inbox.read(payload);
        return (from, headers) -> {
          Optional<UndeliverableReason> why =
              contains(() -> key)
                  ? Optional.of(new Restarting(key.actor()))
                  : arrival.deliver(from, headers);
          if (why.orElse(null) instanceof Restarting) {
            add(key, AwakeClock.nanos());
          }
          return why;
        };
      }

      @Override
      public boolean isClosed() {
        return inbox.isClosed();
      }

      @Override
      public Optional<UndeliverableReason> whyClosed() {
        return inbox.whyClosed();
      }
    };
  }
}
