package io.rankmesh.internal.link;

import io.rankmesh.actor.FailureCause.ProcLost;

/**
 * The loss of a proc that had a node to itself.
 *
 * @param address of the lost node, {@code akka://mesh@host:port}
 * @param uid unique id of the lost node
 * @param hasExited true if its process has definitely exited; false if it may still run
 */
public record NodeLost(String address, long uid, ProcLost why, boolean hasExited) {}
