package io.rankmesh.internal.controlplane.core.state;

/** The version of the program on a host. A newer version is greater. */
public interface HostVersion extends Comparable<HostVersion> {
  /** Returns the version as the host's configuration has it. */
  String text();
}
