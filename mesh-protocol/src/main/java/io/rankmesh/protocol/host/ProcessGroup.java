package io.rankmesh.protocol.host;

/**
 * What the programs of a world are told about their world when they start.
 *
 * @param runId the same for all starts in this world, and different in a later world of its name
 * @param maxRestarts the restart limit of the world; 0 if failed ranks are not restarted
 */
public record ProcessGroup(
    Rendezvous rendezvous, String runId, int maxRestarts, RestartCounts restarts) {}
