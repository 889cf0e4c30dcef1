package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rankmesh.compute.CheckpointException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The formats of the files in a checkpoint directory. The first line of a file names its format and
 * version. One without that line has version 1, which the first builds did not write down.
 *
 * <p>Every later version must read all earlier ones. It must also keep the names of these files and
 * the form of their first lines, because that is how an older build knows to leave them alone.
 */
enum Format {
  /** A {@link Manifest}. Its version also covers the layout, and the encoding of the states. */
  CHECKPOINT("rankmesh checkpoint", 2),

  /** A {@link ProvenanceFile}. The line is a comment, because each property is an input. */
  PROVENANCE("#rankmesh provenance", 1),

  /** A file of {@link StoredResults}, with the encoding of the results and the items' digests. */
  MAP_RESULTS("rankmesh map", 1),

  /** The way in which a {@link Claim} is taken from its run. */
  CLAIM("rankmesh claim", 1);

  private static final int MAX_LINE_BYTES = 64;

  private final String title;
  private final int version;

  Format(String title, int version) {
    this.title = title;
    this.version = version;
  }

  /** Returns the first line of a new file, with its line feed. */
  String line() {
    return title + " " + version + "\n";
  }

  /** Throws CheckpointException if the file exists, and has a newer version. */
  void refuseNewer(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return;
    }
    String start;
    try (InputStream in = Files.newInputStream(file)) {
      start = new String(in.readNBytes(MAX_LINE_BYTES), ISO_8859_1);
    } catch (NoSuchFileException deletedMeanwhile) {
      return;
    }
    Matcher line = Pattern.compile(title + " (\\d{1,18})").matcher(start);
    if (line.lookingAt() && Long.parseLong(line.group(1)) > version) {
      throw new CheckpointException(
          "%s was written by a newer version of Rankmesh: its format has version %s, and this build reads up to %s. Upgrade Rankmesh, also on the hosts, or use another directory"
              .formatted(file, line.group(1), version));
    }
  }
}
