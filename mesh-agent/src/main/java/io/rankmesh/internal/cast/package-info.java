/**
 * Casts on a node. One envelope per node is sent over the link, in order with all other messages
 * that this node sends there. The receiving node delivers the cast to its members, and collects
 * their replies.
 *
 * <p>The path of a cast: {@link io.rankmesh.internal.cast.Caster} sends it, {@link
 * io.rankmesh.internal.cast.CastPort} takes it from the link, and {@link
 * io.rankmesh.internal.cast.LocalFanout} delivers it to the members. For an ask, {@link
 * io.rankmesh.internal.cast.ReplyCollector} collects the replies and returns them over the link.
 *
 * <p>A cast has begun on a node when all its members there have begun to handle it. Until then, the
 * link keeps the cast. If the link retransmits the cast in a new epoch, only members that have not
 * begun receive it. Each member therefore handles the cast once, or the cast is returned for that
 * member. The sender's node keeps the message in a {@link io.rankmesh.internal.cast.SentCast} until
 * every member has such an outcome, so only the reasons travel back.
 */
package io.rankmesh.internal.cast;
