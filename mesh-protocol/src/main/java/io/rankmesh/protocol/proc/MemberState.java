package io.rankmesh.protocol.proc;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.Slice;
import java.time.Instant;
import java.util.Optional;

/**
 * What a proc knows about the member of an actor mesh. Reply to GetMember and Claim.
 *
 * @param member the latest actor of the name that had an owner
 * @param cause why the member has failed or expired; otherwise empty text
 * @param since when the member started or failed, on the proc's clock
 * @param owner the newest owner that has spawned or claimed the name
 */
public record MemberState(
    Stage stage, Optional<Member> member, String cause, Instant since, Optional<Owner> owner)
    implements MeshSerializable {

  /** The stage of a member. */
  public enum Stage {
    /** The proc has not started the member, or was told to stop it after it had failed. */
    ABSENT,
    /** The name was claimed for a new mesh, whose spawn has not arrived. */
    NEW,
    /** The member was stopped on request, and its successor is awaited or not yet open. */
    RESTARTING,
    RUNNING,
    /** The member has stopped on request or by itself. */
    STOPPED,
    FAILED,
    /** The member was stopped because its lease had expired. */
    EXPIRED
  }

  /**
   * The mesh that an actor belongs to.
   *
   * @param mesh as in {@link Owner#mesh}
   * @param actorType name of the type, without its class
   * @param ranks all ranks of the mesh
   */
  public record Member(String mesh, String actorType, Slice ranks) {}

  /** Returns the owner that fences this one, if the proc knows any. */
  public Optional<Owner> successorOf(Owner requester) {
    return owner.filter(newest -> newest.supersedes(requester));
  }

  /** Returns whether the latest member belongs to the mesh of this owner. */
  public boolean isOf(Owner requester) {
    return member.filter(known -> known.mesh().equals(requester.mesh())).isPresent();
  }
}
