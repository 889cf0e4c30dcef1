package io.rankmesh.protocol.system;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.WorldTimeline;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.protocol.ProtocolMessage;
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

  /** Reply to {@link SystemMessage.ReadHistory}. */
  sealed interface HistoryReply extends ProtocolMessage {

    /** Finished worlds, newest first. */
    record Finished(List<FinishedWorld> worlds) implements HistoryReply {
      public Finished {
        worlds = List.copyOf(worlds);
      }
    }

    /** The usage of worlds, by name. */
    record Usages(List<WorldUsage> worlds) implements HistoryReply {
      public Usages {
        worlds = List.copyOf(worlds);
      }
    }

    /** The timeline of a world. */
    record Timeline(WorldTimeline timeline) implements HistoryReply {}

    /** The world or the ranks are unknown. */
    record NotFound(String message) implements HistoryReply {}
  }
}
