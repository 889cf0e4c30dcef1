package io.rankmesh.internal.process.environment;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * The default heap of each JVM on a host. Together, the heaps take at most half of the memory. They
 * take less if the JVMs would otherwise exceed it, so that a rank gets an OutOfMemoryError before
 * the kernel kills a process.
 *
 * @param totalBytes the memory of the machine, or the limit of the container
 * @param jvms number of JVMs with procs
 */
public record MemoryShare(long totalBytes, int jvms) {
  /** What a JVM needs in addition to its heap: classes, compiled code, stacks and buffers. */
  private static final long OVERHEAD_BYTES = 200L << 20;

  /** HotSpot chooses no smaller heap from a percentage. */
  private static final long SMALLEST_HEAP_BYTES = 128L << 20;

  /** Returns the share of one of this many JVMs on this machine. */
  public static MemoryShare of(int jvms) {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    return new MemoryShare(system.getTotalMemorySize(), jvms);
  }

  /** The host's own JVM has the default heap of a quarter. */
  private long hostBytes() {
    return totalBytes / 4 + OVERHEAD_BYTES;
  }

  long heapBytes() {
    return Math.min(totalBytes / 2 / jvms, (totalBytes - hostBytes()) / jvms - OVERHEAD_BYTES);
  }

  double heapPercentage() {
    return 100.0 * Math.max(heapBytes(), SMALLEST_HEAP_BYTES) / totalBytes;
  }

  /** Returns why the JVMs don't fit, with the remedy; empty if they do. */
  public Optional<String> shortage() {
    long neededBytes = OVERHEAD_BYTES + SMALLEST_HEAP_BYTES;
    long roomBytes = Math.max(0, totalBytes - hostBytes());
    return jvms <= roomBytes / neededBytes
        ? Optional.empty()
        : Optional.of(
            ("%d JVMs of at least %d MiB each do not fit into the %d MiB that the host has left of"
                    + " %d MiB; put several ranks into a JVM with withSharedJvms(), give the host"
                    + " more memory, or set -Xmx at your own risk")
                .formatted(jvms, neededBytes >> 20, roomBytes >> 20, totalBytes >> 20));
  }
}
