package io.rankmesh.compute;

/** Lifts a check of {@link Compute#withCheckpoints}. */
public enum CheckpointOption {
  /**
   * A map keeps the results that another function, or other values or files, have produced, such as
   * before a bug was fixed. They count as its own from then on, so pass this for one run only.
   */
  KEEP_OLD_RESULTS,

  /**
   * Uses a directory that belongs to another user, or that others can write to. They can then run
   * code as the user of the job.
   */
  ALLOW_OTHER_WRITERS
}
