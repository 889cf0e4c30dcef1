package io.rankmesh.compute;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.rankmesh.actor.MeshSerializable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The files of a job's checkpoints.
 *
 * <pre>
 * checkpoint-7/rank-0, rank-1, ...   the state of each rank
 * checkpoint-7/manifest              their sizes and checksums
 * staging-UUID/8/                    the checkpoint that is being written
 * </pre>
 *
 * <p>A checkpoint is committed by renaming its directory, so one that has its final name was
 * complete. An attempt first removes the staging directories of earlier ones. That fences ranks
 * which have outlived their driver: their renames fail.
 */
final class CheckpointDirectory {
  private static final Pattern COMMITTED = Pattern.compile("checkpoint-[1-9][0-9]{0,17}");
  private static final Pattern STAGING = Pattern.compile("staging-[0-9a-f-]{36}");
  private static final String PREFIX = "checkpoint-";
  private static final String MANIFEST = "manifest";
  private static final String FORMAT = "rankmesh checkpoint 1";

  /** The one before the last is kept in case the last is damaged. */
  private static final int KEPT = 2;

  private final Path root;

  /** The file of one rank. */
  record Part(long size, long checksum) implements MeshSerializable {
    static Part of(byte[] bytes) {
      CRC32C checksum = new CRC32C();
      checksum.update(bytes);
      return new Part(bytes.length, checksum.getValue());
    }
  }

  /**
   * The right to commit.
   *
   * @param number of the last committed checkpoint, or 0
   * @param parts those of that checkpoint, by rank
   */
  record Claim(String staging, long number, Optional<List<Part>> parts) {}

  CheckpointDirectory(Path root) {
    this.root = root;
  }

  /** Fences earlier writers, and then finds the last checkpoint. */
  Claim claim(int ranks) {
    try {
      Files.createDirectories(root);
      String staging = "staging-" + UUID.randomUUID();
      Files.createDirectory(root.resolve(staging));
      for (String earlier : names(STAGING)) {
        if (!earlier.equals(staging)) {
          discard(staging, earlier);
        }
      }
      Optional<Long> last = committed().stream().findFirst();
      return new Claim(staging, last.orElse(0L), last.map(number -> manifest(number, ranks)));
    } catch (IOException e) {
      throw new CheckpointException("cannot use the checkpoint directory " + root + ": " + e, e);
    }
  }

  /** Checks that this rank sees the directory that the first rank has claimed. */
  void requireShared(String staging) {
    if (!Files.isDirectory(root.resolve(staging))) {
      throw new CheckpointException(
          "the checkpoint directory %s is not the one that the first rank sees, or another job has taken it over; put it on a file system that all hosts share"
              .formatted(root));
    }
  }

  /** Writes the file of a rank to stable storage. */
  Part write(String staging, long number, int index, byte[] state) {
    Path pending = root.resolve(staging).resolve(Long.toString(number));
    try {
      createIfAbsent(pending);
      writeDurably(pending.resolve("rank-" + index), state);
      return Part.of(state);
    } catch (IOException e) {
      throw notWritten(staging, number, e);
    }
  }

  /** Does not create the parent, which is gone if the writer is fenced. */
  private static void createIfAbsent(Path directory) throws IOException {
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      // Another rank was first.
    }
  }

  /** Commits a checkpoint whose files are all written, and removes old ones. */
  void commit(String staging, long number, List<Part> parts) {
    Path pending = root.resolve(staging).resolve(Long.toString(number));
    try {
      writeDurably(pending.resolve(MANIFEST), manifest(number, parts).getBytes(ISO_8859_1));
      sync(pending);
      Files.move(pending, directory(number), ATOMIC_MOVE);
      sync(root);
      for (long old : committed()) {
        if (old <= number - KEPT) {
          discard(staging, PREFIX + old);
        }
      }
    } catch (IOException e) {
      throw notWritten(staging, number, e);
    }
  }

  private CheckpointException notWritten(String staging, long number, IOException e) {
    String why =
        Files.notExists(root.resolve(staging))
            ? "another job has taken over the directory, or it was deleted; give each job its own"
            : e.toString();
    return new CheckpointException("cannot write " + directory(number) + ": " + why, e);
  }

  /** Reads and verifies the file of a rank. */
  byte[] read(long number, int index, Part expected) {
    Path file = file(number, index);
    try {
      long size = Files.size(file);
      if (size != expected.size()) {
        throw damaged(
            number, "%s has %s bytes instead of %s".formatted(file, size, expected.size()));
      }
      byte[] state = Files.readAllBytes(file);
      if (!Part.of(state).equals(expected)) {
        throw damaged(number, file + " has the wrong checksum");
      }
      return state;
    } catch (IOException e) {
      throw unreadable(number, file, e);
    }
  }

  private static String manifest(long number, List<Part> parts) {
    StringBuilder text = new StringBuilder(FORMAT + "\n" + number + " " + parts.size() + "\n");
    parts.forEach(part -> text.append(part.size() + " " + part.checksum() + "\n"));
    return text + Long.toString(Part.of(text.toString().getBytes(ISO_8859_1)).checksum()) + "\n";
  }

  /** A manifest is intact if writing what it says gives the same text. */
  private List<Part> manifest(long number, int ranks) {
    Path file = directory(number).resolve(MANIFEST);
    List<Part> parts = new ArrayList<>();
    try {
      String text = Files.readString(file, ISO_8859_1);
      List<String> lines = text.lines().toList();
      for (int i = 2; i < lines.size() - 1; i++) {
        String[] fields = lines.get(i).split(" ", 2);
        parts.add(new Part(Long.parseLong(fields[0]), Long.parseLong(fields[fields.length - 1])));
      }
      if (!text.equals(manifest(number, parts))) {
        throw damaged(number, file + " has the wrong checksum");
      }
    } catch (NumberFormatException e) {
      throw damaged(number, file + " is malformed");
    } catch (IOException e) {
      throw unreadable(number, file, e);
    }
    if (parts.size() != ranks) {
      throw new CheckpointException(
          "%s was written by %s ranks, but this job has %s; use as many ranks, or another directory"
              .formatted(directory(number), parts.size(), ranks));
    }
    return parts;
  }

  private CheckpointException unreadable(long number, Path file, IOException e) {
    return e instanceof NoSuchFileException
        ? damaged(number, file + " is missing")
        : new CheckpointException("cannot read " + file + ": " + e, e);
  }

  private CheckpointException damaged(long number, String how) {
    return new CheckpointException(
        "checkpoint %s is damaged: %s. Restore it from a backup, or delete %s to resume from the one before it, or from the start"
            .formatted(number, how, directory(number)));
  }

  Path file(long number, int index) {
    return directory(number).resolve("rank-" + index);
  }

  private Path directory(long number) {
    return root.resolve(PREFIX + number);
  }

  /** Returns the numbers of the checkpoints, newest first. */
  private List<Long> committed() throws IOException {
    return names(COMMITTED).stream()
        .map(name -> Long.parseLong(name.substring(PREFIX.length())))
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  private List<String> names(Pattern pattern) throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(pattern.asMatchPredicate())
          .toList();
    }
  }

  /** Renames a directory before it deletes it, so that no half of it is left under its name. */
  private void discard(String staging, String name) throws IOException {
    Path trash = Files.move(root.resolve(name), root.resolve(staging).resolve(name), ATOMIC_MOVE);
    try (Stream<Path> files = Files.walk(trash)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static void writeDurably(Path file, byte[] bytes) throws IOException {
    Files.write(file, bytes, StandardOpenOption.CREATE_NEW);
    sync(file);
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
