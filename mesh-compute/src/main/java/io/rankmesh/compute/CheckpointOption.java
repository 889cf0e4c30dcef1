package io.rankmesh.compute;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** Disables a safety check of {@link Compute#withCheckpoints}. */
@JsonTypeName("checkpoint-option")
public enum CheckpointOption {

  /**
   * Uses a directory that belongs to another user, or that others can write to. Those users can
   * then run code as the user of the job.
   */
  ALLOW_OTHER_WRITERS,

  /**
   * Resumes from a checkpoint that was written in another shape, or on other ranks of a world. The
   * function must then divide the old states and files among its ranks; see {@link
   * RankContext#lastCheckpoint}.
   */
  ALLOW_OTHER_SHAPE
}
