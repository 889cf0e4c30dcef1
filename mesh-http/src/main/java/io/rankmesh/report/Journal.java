package io.rankmesh.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.admin.JournalEntry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the journal of a control plane node ({@code mesh.journal}). */
public final class Journal {
  private Journal() {}

  /**
   * Returns the entries of a journal, oldest first: those of the older files {@code FILE.2}, {@code
   * FILE.1} and so on, then those of the file. Lines that can't be read are skipped, such as one
   * that a crash has truncated. The node may write to the journal at the same time.
   *
   * @return a stream that reads the files lazily, and must be closed
   * @throws IOException if the file does not exist or can't be read. While the stream is used, such
   *     an error is an {@link UncheckedIOException}.
   */
  public static Stream<JournalEntry> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new NoSuchFileException(file + ": there is no journal");
    }
    List<Path> files = new ArrayList<>(List.of(file));
    for (int age = 1; Files.exists(older(file, age)); age++) {
      files.add(0, older(file, age));
    }
    return files.stream()
        .flatMap(Journal::lines)
        .map(JournalEntry::parse)
        .flatMap(Optional::stream);
  }

  private static Path older(Path file, int age) {
    return file.resolveSibling(file.getFileName() + "." + age);
  }

  /** Returns the lines of a file. Malformed UTF-8 is replaced. */
  private static Stream<String> lines(Path file) {
    try {
      BufferedReader reader =
          new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8));
      return reader.lines().onClose(() -> close(reader));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void close(BufferedReader reader) {
    try {
      reader.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
