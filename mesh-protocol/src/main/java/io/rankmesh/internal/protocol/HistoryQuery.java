package io.rankmesh.internal.protocol;

import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;

/**
 * A query to a recorder, the subscriber that keeps the history of worlds. An {@code id} selects a
 * finished world. Without an id, a name means the existing world, or else the newest finished one.
 */
public sealed interface HistoryQuery {

  /** Requests all finished worlds, without their procs and hosts. */
  record AllFinished() implements HistoryQuery {}

  /** Requests one finished world in full, or none. An existing world of this name is ignored. */
  record OneFinished(WorldId world, Optional<String> id) implements HistoryQuery {}

  /** Requests the usage of all existing worlds that have one of these names; empty for all. */
  record AllUsage(List<WorldId> worlds) implements HistoryQuery {
    public AllUsage {
      worlds = List.copyOf(worlds);
    }
  }

  /** Requests the usage of one world. */
  record OneUsage(WorldId world, Optional<String> id) implements HistoryQuery {}

  /** Requests the timeline of some ranks. */
  record Timeline(SliceName ranks, Optional<String> id) implements HistoryQuery {}
}
