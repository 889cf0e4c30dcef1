package io.rankmesh.internal.host.core;

import java.util.List;
import java.util.Optional;

/**
 * The memory of one world's JVMs on a host. The shares of all worlds fit into the memory, so that a
 * rank gets an OutOfMemoryError before the kernel kills a process.
 *
 * @param heapBytes the maximum heap of each JVM
 * @param shortage why the JVMs don't fit, with the remedy; empty if they do
 */
public record MemoryShare(int jvms, long heapBytes, Optional<String> shortage) {
  /** What a JVM needs in addition to its heap: classes, compiled code, stacks and buffers. */
  private static final long OVERHEAD_BYTES = 200L << 20;

  /** The minimum heap of a JVM. HotSpot derives no smaller heap from a percentage of the memory. */
  private static final long SMALLEST_HEAP_BYTES = 128L << 20;

  /**
   * Returns the share of a world that has not chosen its heap. The heaps of the n-th world get 1/n
   * of what is left, and at most half of the memory.
   *
   * @param totalBytes the memory of the machine, or the limit of the container
   * @param others the shares of the worlds that the host already has
   */
  public static MemoryShare of(int jvms, long totalBytes, List<MemoryShare> others) {
    // The host's own JVM has a quarter of the memory as its default heap.
    long hostBytes = totalBytes / 4 + OVERHEAD_BYTES;
    long takenBytes = others.stream().mapToLong(MemoryShare::bytes).sum();
    long roomBytes = Math.max(0, totalBytes - hostBytes - takenBytes);
    long heapsBytes =
        Math.min(totalBytes / 2, (roomBytes - jvms * OVERHEAD_BYTES) / (others.size() + 1));
    MemoryShare share =
        new MemoryShare(jvms, Math.max(heapsBytes / jvms, SMALLEST_HEAP_BYTES), Optional.empty());
    if (share.bytes() <= roomBytes) {
      return share;
    }
    String shortage =
        ("%s not fit into the %d MiB that the host has left of %d MiB; %sput several ranks into a JVM with withSharedJvms(),"
                + " give the host more memory, or set -Xmx at your own risk")
            .formatted(
                (jvms == 1
                        ? "%d JVM of at least %d MiB does"
                        : "%d JVMs of at least %d MiB each do")
                    .formatted(jvms, (share.bytes() / jvms) >> 20),
                roomBytes >> 20,
                totalBytes >> 20,
                others.isEmpty()
                    ? ""
                    : "its other worlds hold %d MiB, so stop one or lower its -Xmx, "
                        .formatted(takenBytes >> 20));
    return new MemoryShare(jvms, share.heapBytes(), Optional.of(shortage));
  }

  long bytes() {
    return jvms * (heapBytes + OVERHEAD_BYTES);
  }
}
