package io.rankmesh.protocol;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.actor.MeshSerializable;

/**
 * Marks a message that the parts of the mesh send to each other. It has a format that the
 * application's Jackson modules can't change, and no size limit.
 *
 * <p>Akka does not log such a message as a dead letter. Requests are repeated until they are
 * answered, so surplus replies are normal, and the sender reports a request that gets none.
 */
public interface ProtocolMessage extends MeshSerializable, DeadLetterSuppression {}
