package io.rankmesh.internal.controlplane;

import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * The dependencies of a control plane.
 *
 * @param store loads the state of the previous control plane and stores the state for the next one
 * @param clock the source of time for deadlines
 * @param onTerminated called once when the whole mesh has stopped
 * @param onFailure called once with the reason if this control plane can't act: another one has
 *     taken over, or the stored state belongs to another mesh. The node must then terminate, so
 *     that only one control plane is left.
 */
public record ControlPlaneSetup(
    WorldStore store,
    InstantSource clock,
    Membership membership,
    SystemSettings settings,
    Runnable onTerminated,
    Consumer<Throwable> onFailure) {}
