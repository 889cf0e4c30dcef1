package io.rankmesh.it.upgrade;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The frozen protocol, with which each build must work. It is kept in one archive, so that no
 * search and replace can change it by accident.
 *
 * @param listing the lines of its {@link ProtocolListing}
 * @param samples serialized messages and stored records, by {@code NAME/NUMBER}
 */
record Baseline(Set<String> listing, SortedMap<String, byte[]> samples) {
  /**
   * The last commit that has changed this file is the baseline of {@code scripts/build-baseline}.
   */
  private static final Path FILE = Path.of("src/test/baseline/protocol.zip");

  private static final String LISTING = "protocol.txt";

  /** Has a line for each sample, with its name and its bytes in hexadecimal. */
  private static final String SAMPLES = "samples.txt";

  static Baseline read() throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(FILE)) {
      SortedMap<String, byte[]> samples = new TreeMap<>();
      for (String line : Files.readAllLines(zip.getPath(SAMPLES))) {
        String[] words = line.split(" ");
        samples.put(words[0], HexFormat.of().parseHex(words[1]));
      }
      return new Baseline(new TreeSet<>(Files.readAllLines(zip.getPath(LISTING))), samples);
    }
  }

  void write() throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(FILE)) {
      Files.write(zip.getPath(LISTING), listing);
      Files.write(
          zip.getPath(SAMPLES),
          samples.entrySet().stream()
              .map(sample -> sample.getKey() + " " + HexFormat.of().formatHex(sample.getValue()))
              .toList());
    }
  }
}
