package io.rankmesh.internal.cast;

import akka.Done;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The casts and asks with which an owner initializes a successor. They bypass the hold, and reach
 * the successor while it is closed to all others. Thread-safe.
 */
public final class Initialization {
  private static final ThreadLocal<Initialization> CURRENT = new ThreadLocal<>();

  final Running proc;
  private final ActorId successor;
  private final Shape world;
  private final AtomicInteger open = new AtomicInteger(1); // and one until it ends
  private final CompletableFuture<Done> settled = new CompletableFuture<>();
  private volatile Optional<UndeliverableReason> failure = Optional.empty();
  private boolean hasEnded; // guarded by this

  /** Begins the initialization of a successor, in a world that has this shape now. */
  public Initialization(ActorId successor, Running proc, Shape world) {
    this.world = world;
    this.successor = successor;
    this.proc = proc;
  }

  /** Returns the initialization in whose {@link #run} the calling thread is. */
  static Optional<Initialization> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** Runs code whose casts and asks to the successor belong to this initialization. */
  public void run(Runnable code) {
    CURRENT.set(this);
    try {
      code.run();
    } finally {
      CURRENT.remove();
    }
  }

  /**
   * Ends the initialization, so that later messages are ordinary ones.
   *
   * @return completes when each of its messages has an outcome
   */
  public CompletableFuture<Done> end() {
    if (markEnded()) {
      onOutcome();
    }
    return settled;
  }

  private synchronized boolean markEnded() {
    boolean isFirst = !hasEnded;
    hasEnded = true;
    return isFirst;
  }

  /** Returns why a message was returned, if one was. */
  public Optional<UndeliverableReason> failure() {
    return failure;
  }

  /** Returns the successor as a slice of its world. */
  public Slice slice() {
    return Slice.ofRank(world, rank());
  }

  int rank() {
    return successor.owner().rank().value();
  }

  /** Counts a message to this group, if it belongs to the initialization. */
  synchronized boolean admits(Group group) {
    boolean belongs = !hasEnded && group.contains(successor);
    if (belongs) {
      open.incrementAndGet();
    }
    return belongs;
  }

  void onReturned(UndeliverableReason why) {
    failure = Optional.of(why);
  }

  void onOutcome() {
    if (open.decrementAndGet() == 0) {
      settled.complete(Done.getInstance());
    }
  }
}
