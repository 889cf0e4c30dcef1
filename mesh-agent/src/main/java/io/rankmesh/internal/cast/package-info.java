/**
 * Casts on a node. One envelope per node travels over the link, in order with all other messages
 * that this node sends there. The receiving node hands the cast to its members, and collects and
 * combines their answers.
 *
 * <p>The path of a cast: {@link io.rankmesh.internal.cast.Caster} sends it, {@link
 * io.rankmesh.internal.cast.LocalFanout.CastPort} takes it from the link, and {@link
 * io.rankmesh.internal.cast.LocalFanout} hands it to the members and forwards it to further nodes.
 * For a question, {@link io.rankmesh.internal.cast.ReplyCollector} collects the answers.
 *
 * <p>A cast has begun on a node when all its members there have begun to handle it. Until then, the
 * link keeps the cast. If the link sends the cast again in a new epoch, only members that have not
 * begun receive it. Each member therefore handles the cast once, or the cast is returned for that
 * member.
 */
package io.rankmesh.internal.cast;
