package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.internal.cast.Transfers.Transfer;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastEnvelope.Purpose;
import io.rankmesh.protocol.cast.CastHandedBack;
import io.rankmesh.topology.ValueOverlay;
import java.util.Optional;

/** A cast on the link from this node to the next one. */
final class CastHop implements Outgoing.Listener {
  private final Casts casts;
  private final String node;
  private final CastEnvelope envelope;
  private final Source source;
  private final boolean mayHaveArrived;
  private final Optional<Transfer> transfer; // of an ask

  /** The part of this node that sends or forwards a cast. Called on any thread. */
  interface Source {
    /** Records that the cast is about to be sent to a node. */
    void hopStarted();

    /** Records members that the cast cannot be delivered to. Called before their hop is done. */
    void report(ValueOverlay<UndeliverableReason> reasons);

    /** Records that all members of a hop have an outcome, or are reached by other hops. */
    void hopDone();
  }

  /**
   * Creates a hop.
   *
   * @param mayHaveArrived whether a lost node may already have forwarded the cast
   */
  private CastHop(
      Casts casts, String node, CastEnvelope envelope, Source source, boolean mayHaveArrived) {
    this.casts = casts;
    this.node = node;
    this.envelope = envelope;
    this.source = source;
    this.mayHaveArrived = mayHaveArrived;
    this.transfer = casts.asks.startTransfer(envelope);
    source.hopStarted();
  }

  /** Sends a cast to another node. */
  static void send(Casts casts, String node, CastEnvelope envelope, Source source) {
    new CastHop(casts, node, envelope, source, false).post();
  }

  private void post() {
    if (isInTree()) {
      casts.hops.add(key(), this);
    }
    String lane =
        envelope
            .ask()
            .map(CastAsk::lane)
            .orElseGet(() -> Target.lane(envelope.world(), envelope.actor()));
    String suffix = envelope.purpose() == Purpose.DELIVER ? "" : "/" + envelope.purpose();
    Target target =
        suffix.isEmpty()
            ? Casts.target(envelope.world(), envelope.actor(), lane)
            : Casts.target(envelope.world(), envelope.actor() + suffix, lane + suffix);
    Outgoing message = casts.post(node, target, envelope, this);
    transfer.ifPresent(started -> started.follow(message));
  }

  @Override
  public boolean isAwaited() {
    return envelope.awaited();
  }

  @Override
  public void onBegun() {
    transfer.ifPresent(Transfer::end);
    if (settle()) {
      source.hopDone();
    }
  }

  @Override
  public void onReturned(Outgoing message, UndeliverableReason why) {
    if (settle()) {
      returned(why);
    }
  }

  private boolean isInTree() {
    return isRelayed() || !envelope.branches().isEmpty();
  }

  /** Returns true if the cast is that of another node. */
  boolean isRelayed() {
    return source instanceof LocalFanout;
  }

  private TreeHops.Key key() {
    return new TreeHops.Key(envelope.id(), node);
  }

  /** Returns false if the outcome no longer concerns this node, which has given up the hop. */
  private boolean settle() {
    return !isInTree() || casts.hops.remove(key(), this);
  }

  /** Leaves this hop to the node from which the cast came, if there is exactly one. */
  void handBack() {
    Optional<String> upstream = ((LocalFanout) source).soleUpstream();
    if (upstream.isPresent() && settle()) {
      transfer.ifPresent(Transfer::end);
      Branch branch = new Branch(node, envelope.members(), envelope.branches());
      CastHandedBack notice = new CastHandedBack(envelope.id(), casts.self(), branch);
      casts.post(
          upstream.get(),
          Casts.NOTICES_TARGET,
          notice,
          new Outgoing.Listener() {
            @Override
            public void onBegun() {
              source.hopDone();
            }

            @Override
            public void onReturned(Outgoing message, UndeliverableReason why) {
              // The cast is not acknowledged, so its sender bypasses this node.
            }
          });
    }
  }

  /** Sends the cast directly to a branch that the next node has handed back. */
  void takeOver(Branch branch) {
    direct(branch, /* mayHaveArrived= */ true).post();
  }

  private CastHop direct(Branch branch, boolean mayHaveArrived) {
    CastEnvelope direct = envelope.to(branch, envelope.ask(), casts.self());
    return new CastHop(casts, branch.node(), direct, source, mayHaveArrived);
  }

  private void returned(UndeliverableReason why) {
    transfer.ifPresent(Transfer::end);
    UndeliverableReason reason = mayHaveArrived ? Unknown.after(why) : why;
    if (!envelope.members().isEmpty()) {
      fail(reason);
    }
    envelope.branches().forEach(branch -> bypass(branch, why, reason));
    source.hopDone();
  }

  private void fail(UndeliverableReason why) {
    source.report(ValueOverlay.filled(envelope.members().ranks(), why));
    casts.asks.onReturned(envelope);
  }

  /**
   * Sends the cast directly to a node to which it would have been forwarded. A member that already
   * has the cast does not handle it twice. After an overflow the cast is returned for that node
   * too, because it would overtake the casts that fill the queue.
   */
  private void bypass(Branch branch, UndeliverableReason why, UndeliverableReason reported) {
    CastHop hop = direct(branch, !reported.isCertain());
    if (why instanceof Overflow) {
      hop.returned(why);
    } else {
      hop.post();
    }
  }
}
