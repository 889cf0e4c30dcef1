package io.rankmesh.admin;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ProcId;
import java.util.Arrays;
import java.util.Objects;

/**
 * An event in the output of a rank. The events of one stream arrive in order: its {@link Bytes},
 * then its {@link End}. A rank that is restarted has new streams, with a higher incarnation number.
 */
@JsonTypeName("rank-output")
public sealed interface RankOutput {
  ProcId proc();

  /** One of the two output streams of a process. */
  @JsonTypeName("rank-output.stream")
  enum Stream {
    STDOUT,
    STDERR
  }

  /**
   * Bytes as the process wrote them. They may end anywhere, also within a line or a character.
   *
   * @param incarnation the incarnation number of the process
   * @param offset the position of the first byte in its stream, counted from 0
   * @param bytes never empty; the receiver owns the array
   */
  @JsonTypeName("rank-output.bytes")
  record Bytes(ProcId proc, long incarnation, Stream stream, long offset, byte[] bytes)
      implements RankOutput {
    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes some
          && proc.equals(some.proc)
          && incarnation == some.incarnation
          && stream == some.stream
          && offset == some.offset
          && Arrays.equals(bytes, some.bytes);
    }

    @Override
    public int hashCode() {
      return Objects.hash(proc, incarnation, stream, offset);
    }
  }

  /** No more bytes of this stream follow. */
  @JsonTypeName("rank-output.end")
  record End(ProcId proc, long incarnation, Stream stream) implements RankOutput {}

  /**
   * Output of the rank is missing, or may be.
   *
   * @param why what is missing and why, without the name of the rank
   */
  @JsonTypeName("rank-output.lost")
  record Lost(ProcId proc, String why) implements RankOutput {}

  /**
   * The rank is a LOCAL proc, which has no streams of its own.
   *
   * @param node the address of the host whose JVM and streams it shares
   */
  @JsonTypeName("rank-output.in-host")
  record InHost(ProcId proc, String node) implements RankOutput {}
}
