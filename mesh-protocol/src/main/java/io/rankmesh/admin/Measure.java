package io.rankmesh.admin;

/** A quantity that is sampled for each rank. Rates are averages since the previous sample. */
public enum Measure {
  /** CPU time per second of the process and its descendants: 1.0 is one busy core. */
  CPU,
  /** Resident set size of the process and its descendants, in bytes. */
  MEMORY,
  /** Heap in use after the latest garbage collection, in bytes. JVMs only. */
  HEAP,
  /** Fraction of the time spent in garbage collection pauses, from 0 to 1. JVMs only. */
  GC,
  /** Bytes per second sent through the mesh to other nodes. JVMs only. */
  TRAFFIC,
  /**
   * Fraction of the time spent waiting for peers in collectives, from 0 to 1. Only ranks that take
   * part in collectives have it.
   */
  WAIT
}
