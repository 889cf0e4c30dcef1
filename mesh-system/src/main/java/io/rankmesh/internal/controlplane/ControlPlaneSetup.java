package io.rankmesh.internal.controlplane;

import io.rankmesh.internal.protocol.ControlTransport;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * The dependencies of a control plane.
 *
 * @param store loads the state of the previous control plane and stores the state for the next one
 * @param clock the source of time for deadlines
 * @param transport sends events, and messages that grow with the size of a world
 * @param onTerminated called once when the whole mesh has stopped
 * @param onFailure called once with the reason if this control plane can't act, because another one
 *     has taken over. The node must then terminate, so that only one control plane is left.
 */
public record ControlPlaneSetup(
    WorldStore store,
    InstantSource clock,
    Membership membership,
    ControlTransport transport,
    SystemSettings settings,
    Runnable onTerminated,
    Consumer<Throwable> onFailure) {
  public Instant now() {
    return clock.instant();
  }
}
