package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.topology.ValueOverlay;

/** A cast on the link from its sender to a node with members. */
record CastHop(CastEnvelope envelope, Source source) implements Outgoing.Listener {
  /** The sender of an envelope. Called on any thread. */
  interface Source {

    /** Records members that the cast cannot be delivered to. Called before their hop is done. */
    void report(ValueOverlay<UndeliverableReason> reasons);

    /** Records that all members of a hop have an outcome. */
    void hopDone();
  }

  /** Sends a cast to another node. */
  static void send(Casts casts, String node, CastEnvelope envelope, Source source) {
    String lane =
        envelope
            .ask()
            .map(CastAsk::lane)
            .orElseGet(() -> Target.lane(envelope.world(), envelope.actor()));
    Target target = Casts.target(envelope.world(), envelope.actor(), lane);
    casts.post(node, target, envelope, new CastHop(envelope, source));
  }

  @Override
  public boolean isAwaited() {
    return envelope.awaited();
  }

  @Override
  public void onBegun() {
    source.hopDone();
  }

  @Override
  public void onReturned(Outgoing message, UndeliverableReason why) {
    source.report(ValueOverlay.filled(envelope.members().ranks(), why));
    source.hopDone();
  }
}
