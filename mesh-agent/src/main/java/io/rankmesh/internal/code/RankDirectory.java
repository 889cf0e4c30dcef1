package io.rankmesh.internal.code;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.topology.ProcIncarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of one process with shipped files. When the process has exited, the copies that it
 * has not changed are deleted. Everything else there is the user's, and is never deleted.
 *
 * <p>Each copy gets a modification time of its own in the past, so that any write shows, however
 * coarse the clock of the file system is, and so does a replacement by another copy. A
 * <em>receipt</em> in the host's {@link ContentStore} has the latest of these times and the names
 * of the copies, so that the next host can delete them after a crash.
 */
public final class RankDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(RankDirectory.class);

  /** Suffix of the names of receipts. */
  static final String RECEIPT = ".copies";

  /** Python writes this beside each module that it imports, and can write it again. */
  private static final String BYTECODE = "__pycache__";

  /** The one character that no file name contains. */
  private static final String SEPARATOR = "\0";

  private static final int NAMES_IN_MESSAGE = 3;

  private final Path path;
  private final Path receipt;
  private final Instant copiedAt;

  /** The shipped files and directories, with the times that they were given. */
  private final Map<Path, FileTime> copies = new LinkedHashMap<>();

  private RankDirectory(Path path, Path receipt, Instant copiedAt, List<Path> shipped) {
    this.path = path;
    this.receipt = receipt;
    this.copiedAt = copiedAt;
    shipped.forEach(
        copy -> copies.put(copy, FileTime.from(copiedAt.minusSeconds(2L * copies.size()))));
  }

  /**
   * Creates a directory with copies of the files.
   *
   * @param stored the content of the files in a {@link ContentStore}, in the same order
   * @param parents the directory is created in the first of these that can be written
   */
  public static RankDirectory create(
      ProcIncarnation proc, List<CodeJar> files, List<Path> stored, List<Path> parents, Instant now)
      throws IOException {
    String name =
        "%s-rank%s-%.8s".formatted(proc.id().world(), proc.id().rank(), UUID.randomUUID());
    Path path = firstWritable(parents).resolve(name);
    Path receipt = stored.getFirst().resolveSibling(name + RECEIPT);
    Instant copiedAt = now.truncatedTo(ChronoUnit.MINUTES).minusSeconds(60);
    RankDirectory empty = new RankDirectory(path, receipt, copiedAt, List.of());
    try {
      empty.writeReceipt();
      PrivateDirectory.newDirectory(empty.staging());
      ProgramFiles.copy(files, stored, empty.staging());
      RankDirectory full = new RankDirectory(path, receipt, copiedAt, empty.stagedCopies());
      full.backdateStagedCopies();
      full.writeReceipt();
      Files.move(full.staging(), path);
      return full;
    } catch (IOException | RuntimeException e) {
      empty.deleteCopies();
      throw e;
    }
  }

  private static Path firstWritable(List<Path> parents) throws IOException {
    List<String> problems = new ArrayList<>();
    for (Path parent : parents) {
      try {
        if (PrivateDirectory.createOrCheck(parent) && Files.isWritable(parent)) {
          return parent.toAbsolutePath();
        }
        problems.add(parent + " is read-only, or is owned or writable by other users");
      } catch (IOException e) {
        problems.add(Throwables.message(e));
      }
    }
    throw new IOException(
        "there is no place for its files (%s); set mesh.code.rank-directory"
            .formatted(String.join("; ", problems)));
  }

  /** Returns where the copies are written. No process has ever run there. */
  private Path staging() {
    return path.resolveSibling(path.getFileName() + ".part");
  }

  /** Returns the final paths of the staged copies. */
  private List<Path> stagedCopies() throws IOException {
    try (Stream<Path> tree = Files.walk(staging())) {
      return tree.map(copy -> path.resolve(staging().relativize(copy))).toList();
    }
  }

  private void backdateStagedCopies() throws IOException {
    for (Map.Entry<Path, FileTime> copy : copies.entrySet()) {
      Files.setLastModifiedTime(staging().resolve(path.relativize(copy.getKey())), copy.getValue());
    }
  }

  private void writeReceipt() throws IOException {
    Files.writeString(
        receipt,
        Stream.concat(Stream.of(path, copiedAt), copies.keySet().stream().map(path::relativize))
            .map(field -> field + SEPARATOR)
            .collect(Collectors.joining()));
  }

  /** Deletes the unchanged copies of a process whose host has crashed, and their receipt. */
  static void deleteCopiesOf(Path receipt) {
    try {
      String text = Files.readString(receipt);
      List<String> fields = List.of(text.split(SEPARATOR, -1));
      if (fields.size() > 2) { // the last field is empty, or was cut off by the crash
        Path path = Path.of(fields.get(0));
        List<Path> copies =
            fields.subList(2, fields.size() - 1).stream().map(path::resolve).toList();
        String left =
            new RankDirectory(path, receipt, Instant.parse(fields.get(1)), copies).deleteCopies();
        if (!left.isEmpty()) {
          LOG.warn("a rank of a host that has crashed here has left {} in {}", left, path);
        }
      }
    } catch (IOException | RuntimeException unreadable) {
      // Without a receipt, any file could be the user's, so all stay.
    }
    ProgramFiles.delete(receipt);
  }

  public Path path() {
    return path;
  }

  /**
   * Deletes the unchanged copies, and the directory unless anything else is left in it.
   *
   * @return some names of what is left, or an empty text
   */
  public String deleteCopies() {
    ProgramFiles.delete(staging());
    deleteIfUnchanged(path);
    ProgramFiles.delete(receipt);
    List<String> left =
        entries(path).stream().map(file -> "" + file.getFileName()).sorted().toList();
    String names = left.stream().limit(NAMES_IN_MESSAGE).collect(Collectors.joining(", "));
    int more = left.size() - NAMES_IN_MESSAGE;
    return more > 0 ? names + " and " + more + " more" : names;
  }

  /** Follows no link, and enters no directory that the process has created. */
  private void deleteIfUnchanged(Path entry) {
    if (!Files.isDirectory(entry, NOFOLLOW_LINKS)) {
      if (copies.containsKey(entry) && isUnchanged(entry)) {
        entry.toFile().delete();
      }
    } else if (entry.endsWith(BYTECODE)) {
      ProgramFiles.delete(entry);
    } else if (copies.containsKey(entry)) {
      entries(entry).forEach(this::deleteIfUnchanged);
      entry.toFile().delete(); // fails unless it is empty
    }
  }

  private boolean isUnchanged(Path copy) {
    try {
      return Files.getLastModifiedTime(copy, NOFOLLOW_LINKS).equals(copies.get(copy));
    } catch (IOException unknown) {
      return false;
    }
  }

  private static List<Path> entries(Path directory) {
    try {
      return PrivateDirectory.list(directory, "*");
    } catch (IOException deletedOrUnreadable) {
      return List.of();
    }
  }
}
