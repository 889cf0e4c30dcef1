package io.rankmesh.internal.cast;

import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.core.Holds.Location;

/** Knows where the ranks of a world run now. Thread-safe; no method blocks. */
public interface Locator {
  Location locate(int rank);

  /** Returns the actor of this name on one rank, with the route that casts take to it. */
  Group member(String actor, int rank);
}
