package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.system.SystemMessage;
import java.util.List;

/** Reply to {@link SystemMessage.ReadHistory}. */
@JsonTypeName("history-reply")
public sealed interface HistoryReply extends ProtocolMessage {

  /** Finished worlds, newest first. */
  @JsonTypeName("history-reply.finished")
  record Finished(List<FinishedWorld> worlds) implements HistoryReply {
    public Finished {
      worlds = List.copyOf(worlds);
    }
  }

  /** The resource usage of worlds, by name. */
  @JsonTypeName("history-reply.usages")
  record Usages(List<WorldUsage> worlds) implements HistoryReply {
    public Usages {
      worlds = List.copyOf(worlds);
    }
  }

  /** The timeline of a world. */
  @JsonTypeName("history-reply.timeline")
  record Timeline(WorldTimeline timeline) implements HistoryReply {}

  /** The world or the ranks are unknown. */
  @JsonTypeName("history-reply.not-found")
  record NotFound(String message) implements HistoryReply {}
}
