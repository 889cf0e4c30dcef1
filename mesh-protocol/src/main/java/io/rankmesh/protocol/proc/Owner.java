package io.rankmesh.protocol.proc;

import java.util.Comparator;

/**
 * The owner of an actor mesh: the fencing token in its requests.
 *
 * @param mesh distinguishes the members from other actors of the same name; kept by an adoption
 * @param term 0 after a plain spawn; each claim has a higher one than those that it has found
 * @param claimant names the application; unique, so that it orders concurrent claims
 */
public record Owner(String mesh, long term, String claimant) {
  private static final Comparator<Owner> ORDER =
      Comparator.comparingLong(Owner::term).thenComparing(Owner::claimant);

  /** Returns the owner of a mesh that was spawned without a claim. */
  public static Owner first(String mesh) {
    return new Owner(mesh, 0, "");
  }

  /** Returns the same claimant as the owner of another mesh. */
  public Owner of(String otherMesh) {
    return new Owner(otherMesh, term, claimant);
  }

  public boolean isNewerThan(Owner other) {
    return ORDER.compare(this, other) > 0;
  }

  /** Returns whether this owner fences the other. A plain spawn may reuse a claimed name. */
  public boolean supersedes(Owner other) {
    return isNewerThan(other) && (other.term > 0 || other.mesh.equals(mesh));
  }
}
