package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;
import java.util.List;

/** Reply to ResizeWorld. */
public sealed interface ResizeReply extends MeshSerializable {
  /**
   * The world has the requested shape.
   *
   * @param remaining ranks that are still starting or stopping, with their progress; some of them
   *     if there are many. When it is empty, the resize is complete.
   * @param failures failures of ranks that are not restarted, which prevent the resize from
   *     completing
   */
  record Resized(List<String> remaining, List<String> failures) implements ResizeReply {
    /** Limits the size of the message. */
    public static final int MAX_LINES = 50;

    public Resized {
      remaining = List.copyOf(remaining);
      failures = List.copyOf(failures);
    }
  }

  /** The request was refused. Nothing has changed. */
  record Refused(Refusal refusal) implements ResizeReply {}
}
