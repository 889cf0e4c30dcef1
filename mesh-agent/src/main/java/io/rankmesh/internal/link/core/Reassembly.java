package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Chunk.Announcement;
import io.rankmesh.internal.link.core.Chunk.Fragment;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.protocol.routing.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Copies the fragments of one message into its arrays. If they do not fit into the heap, the
 * fragments are only counted.
 */
final class Reassembly {
  private final List<byte[]> arrays = new ArrayList<>();
  private boolean fits;
  private long unallocated;
  private int arraysLeft;
  private int length; // of the current array
  private int offset;

  /**
   * Starts a reassembly. Each array is allocated when its first fragment arrives.
   *
   * @param fits whether to keep the fragments
   */
  Reassembly(Announcement announcement, boolean fits) {
    this.fits = fits;
    this.unallocated = announcement.size();
    this.arraysLeft = announcement.arrays();
  }

  /**
   * Adds the next fragment. Returns true if it was the last one.
   *
   * @throws IllegalArgumentException if the fragment exceeds the announced size
   */
  boolean add(Fragment fragment) {
    if (offset == 0) {
      allocate(fragment.arrayLength());
    }
    int count = fragment.bytes().remaining();
    if (count > length - offset) {
      throw new IllegalArgumentException("a fragment exceeds its array of " + length + " bytes");
    }
    if (fits) {
      fragment.bytes().duplicate().get(arrays.getLast(), offset, count);
    }
    offset += count;
    if (offset == length) {
      offset = 0;
      arraysLeft--;
    }
    return arraysLeft == 0;
  }

  private void allocate(int bytes) {
    if (bytes < 0 || bytes > unallocated) {
      throw new IllegalArgumentException("an array of " + bytes + " bytes was not announced");
    }
    unallocated -= bytes;
    length = bytes;
    try {
      if (fits) {
        arrays.add(new byte[bytes]);
      }
    } catch (OutOfMemoryError e) {
      // The link remains usable: the message is rejected, and its sender is told why.
      fits = false;
      arrays.clear();
    }
  }

  /** Returns the complete message, or empty if it did not fit. */
  Optional<Payload> payload(PayloadType type) {
    return fits
        ? Optional.of(type.payload(arrays.get(0), arrays.subList(1, arrays.size())))
        : Optional.empty();
  }
}
