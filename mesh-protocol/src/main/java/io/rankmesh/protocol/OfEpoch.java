package io.rankmesh.protocol;

/**
 * A message that only the control plane sends to hosts and procs. The receiver ignores a message
 * whose epoch is older than the newest one it has seen.
 */
public interface OfEpoch {
  Epoch epoch();
}
