package io.rankmesh.protocol.cast;

/**
 * Asks the node from which a cast came to send it to a branch itself, because the relay exits. The
 * branch may already have the cast. The relay acknowledges the cast only after this notice has been
 * handled. If it is lost, the outcome for the relay's own members is unknown.
 *
 * @param relay address of the node that exits
 */
public record CastHandedBack(CastId cast, String relay, Branch branch) implements CastNotice {}
