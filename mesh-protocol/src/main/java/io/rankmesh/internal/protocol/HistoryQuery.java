package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;

/**
 * A query to a recorder, the subscriber that keeps the history of worlds. An {@code id} selects a
 * finished world. Without an id, a name means the existing world, or else the newest finished one.
 */
@JsonTypeName("history-query")
public sealed interface HistoryQuery {

  /** Requests all finished worlds, without their procs and hosts. */
  @JsonTypeName("history-query.all-finished")
  record AllFinished() implements HistoryQuery {}

  /** Requests one finished world in full, or none. An existing world of this name is ignored. */
  @JsonTypeName("history-query.one-finished")
  record OneFinished(WorldId world, Optional<String> id) implements HistoryQuery {}

  /** Requests the usage of all existing worlds that have one of these names; empty for all. */
  @JsonTypeName("history-query.all-usage")
  record AllUsage(List<WorldId> worlds) implements HistoryQuery {
    public AllUsage {
      worlds = List.copyOf(worlds);
    }
  }

  /** Requests the usage of one world. */
  @JsonTypeName("history-query.one-usage")
  record OneUsage(WorldId world, Optional<String> id) implements HistoryQuery {}

  /** Requests the timeline of some ranks. */
  @JsonTypeName("history-query.timeline")
  record Timeline(SliceName ranks, Optional<String> id) implements HistoryQuery {}
}
