package io.rankmesh.cli.output;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.topology.ProcId;

/** One output stream of one start of a rank. */
record Source(ProcId proc, long incarnation, Stream stream) {
  /** Returns the prefix of the lines of these ranks, such as {@code train[0-7] | }. */
  static byte[] prefix(String ranks) {
    return (ranks + " | ").getBytes(US_ASCII);
  }
}
