package io.rankmesh.internal.protocol;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.ProtocolMessage;

/**
 * The state in which a world has ended. The control plane sends it once to each recorder, as part
 * of its subscription, just before the event that the world was stopped or evicted. If it is lost,
 * the recorder derives the state from the events.
 *
 * @param state the world when its stop began, with all failures that are known
 */
public record LastState(WorldSnapshot state) implements ProtocolMessage {}
