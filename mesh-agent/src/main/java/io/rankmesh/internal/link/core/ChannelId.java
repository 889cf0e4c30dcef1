package io.rankmesh.internal.link.core;

/**
 * Identifies a channel that an actor has opened. Its messages go to the channels with the same
 * owner and name.
 *
 * @param owner token of the spawn of the actor mesh; empty if the actor has no owner
 * @param uid distinguishes the channel from those of the other members, and of their successors
 */
public record ChannelId(String owner, String name, long uid) {}
