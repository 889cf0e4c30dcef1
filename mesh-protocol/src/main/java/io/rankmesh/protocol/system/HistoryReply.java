package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.WorldTimeline;
import io.rankmesh.admin.WorldUsage;
import java.util.List;

/** Reply to {@link SystemMessage.ReadHistory}. */
public sealed interface HistoryReply extends MeshSerializable {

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
