package io.rankmesh.protocol;

import java.util.Comparator;

/**
 * Orders the records of one world. A control plane numbers its records; those of a newer control
 * plane are newer.
 *
 * @param epoch epoch of the control plane that wrote the record
 * @param revision increases with each record of this control plane
 */
public record RecordVersion(Epoch epoch, long revision) implements Comparable<RecordVersion> {
  private static final Comparator<RecordVersion> ORDER =
      Comparator.comparing(RecordVersion::epoch).thenComparing(RecordVersion::revision);

  @Override
  public int compareTo(RecordVersion other) {
    return ORDER.compare(this, other);
  }
}
