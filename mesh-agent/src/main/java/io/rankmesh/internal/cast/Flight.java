package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.topology.ValueOverlay;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** One envelope of a {@link SentCast}, until each of its members has an outcome. Thread-safe. */
final class Flight implements CastHop.Source {
  final SentCast cast;
  final CastId id;
  final NodeMembers to;
  final Optional<Initialization> initialization;

  /**
   * The ranks for which the envelope has come back. Guarded by the {@link CastHolds} until it ends.
   */
  final BitSet returned = new BitSet(0);

  private final Casts casts;
  private final AtomicInteger openHops = new AtomicInteger(1); // and one while it is being sent

  /** Creates a flight, and registers it for the reports of other nodes. */
  Flight(Casts casts, SentCast cast, NodeMembers to, Optional<Initialization> initialization) {
    this.casts = casts;
    this.cast = cast;
    this.id = casts.nextId();
    this.to = to;
    this.initialization = initialization;
    cast.retain();
    casts.sent.put(id, this);
  }

  /** Returns the locator of a cast that is tracked. */
  Locator locator() {
    return cast.group.tracking().orElseThrow().locator();
  }

  /** Returns whether the sender knew no proc of this rank. */
  boolean lacksProc(int rank) {
    return to.members().get(rank).equals(Optional.of(Caster.Group.NO_PROC));
  }

  @Override
  public void hopStarted() {
    openHops.incrementAndGet();
  }

  @Override
  public void report(ValueOverlay<UndeliverableReason> reasons) {
    var failures = casts.holds.onReturned(this, reasons);
    initialization.ifPresent(its -> failures.values().forEach(its::onReturned));
    cast.giveBack(failures);
  }

  @Override
  public void hopDone() {
    if (openHops.decrementAndGet() == 0) {
      casts.sent.remove(id);
      cast.discardDelivered(this);
      cast.release();
      initialization.ifPresent(Initialization::onOutcome);
    }
  }
}
