package io.rankmesh.protocol;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Comparator;

/**
 * Identifies the control plane that sent a command. The epoch increases with every takeover.
 *
 * <p>Hosts and procs reject an epoch that is older than the newest one they have seen. A control
 * plane that was paused and replaced therefore cannot issue commands when it resumes.
 */
@JsonTypeName("epoch")
public record Epoch(@JsonValue long value) implements Comparable<Epoch> {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Epoch {
    if (value < 0) {
      throw new IllegalArgumentException("epoch must be >= 0, was " + value);
    }
  }

  @Override
  public int compareTo(Epoch other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }

  /**
   * Orders the records of one world. Versions are compared by epoch first, and then by revision.
   *
   * @param epoch epoch of the control plane that wrote the record
   * @param revision increases with each record of this control plane
   * @hidden
   */
  @InternalApi
  @JsonTypeName("epoch.record-version")
  public record RecordVersion(Epoch epoch, long revision) implements Comparable<RecordVersion> {
    private static final Comparator<RecordVersion> ORDER =
        Comparator.comparing(RecordVersion::epoch).thenComparingLong(RecordVersion::revision);

    @Override
    public int compareTo(RecordVersion other) {
      return ORDER.compare(this, other);
    }
  }
}
