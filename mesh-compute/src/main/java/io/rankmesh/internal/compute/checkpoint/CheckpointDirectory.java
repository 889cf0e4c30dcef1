package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a job's checkpoints.
 *
 * <pre>
 * checkpoint-7/rank-0, rank-1, ...   the state of each rank
 * checkpoint-7/manifest              their sizes and checksums
 * rankmesh-staging-UUID/8/           the checkpoint that is being written
 * </pre>
 *
 * <p>A checkpoint is committed by renaming its directory, so one that has its final name was
 * complete. An attempt first removes the staging directories of earlier ones. That fences ranks
 * which have outlived their driver: their writes and renames fail.
 */
final class CheckpointDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointDirectory.class);
  private static final Pattern COMMITTED = Pattern.compile("checkpoint-[1-9][0-9]{0,17}");
  private static final String STAGING_PREFIX = "rankmesh-staging-";
  private static final Pattern STAGING = Pattern.compile(STAGING_PREFIX + "[0-9a-f-]{36}");
  private static final Pattern OWN_FILE = Pattern.compile("manifest|rank-[0-9]+");
  private static final String PREFIX = "checkpoint-";
  private static final String MANIFEST = "manifest";
  private static final String FORMAT = "rankmesh checkpoint 1";

  /** The number of checkpoints to keep. The older one is a fallback if the newest is damaged. */
  private static final int KEPT = 2;

  /** The largest single read or write. The JDK caches a direct buffer as large as each transfer. */
  private static final int CHUNK_BYTES = 256 << 10;

  private final Path root;

  /** The size and checksum of one rank's checkpoint file. */
  record Part(long size, long checksum) {
    static Part of(byte[] bytes) {
      CRC32C checksum = new CRC32C();
      checksum.update(bytes);
      return new Part(bytes.length, checksum.getValue());
    }
  }

  /**
   * The exclusive right of one attempt (run) of a job to commit checkpoints to the directory.
   *
   * @param staging the name of the attempt's staging directory
   * @param number the number of the last committed checkpoint, or 0
   * @param parts the files of that checkpoint, by rank
   */
  record Claim(String staging, long number, Optional<List<Part>> parts) {}

  CheckpointDirectory(Path root) {
    this.root = root;
  }

  /**
   * Takes over the directory for a job with this many ranks. Prevents earlier runs of the job from
   * committing, and then finds the last checkpoint.
   */
  Claim claim(int ranks) {
    String staging = STAGING_PREFIX + UUID.randomUUID();
    try {
      Files.createDirectories(root);
      PrivateDirectory.newDirectory(root.resolve(staging));
      for (Path earlier : entries(STAGING)) {
        if (!earlier.endsWith(staging)) {
          fence(earlier, root.resolve(staging));
        }
      }
      Optional<Long> last = committed().stream().findFirst();
      return new Claim(staging, last.orElse(0L), last.map(number -> manifest(number, ranks)));
    } catch (IOException e) {
      throw new CheckpointException(
          "cannot use the checkpoint directory %s: %s; name a directory that all ranks can read and write"
              .formatted(root, e),
          e);
    }
  }

  /**
   * Removes the staging directory of an earlier run of the job, so that its ranks can't commit a
   * checkpoint. Each entry is renamed before it is deleted, because a commit may have resolved its
   * path already. Either that rename or the commit then fails, so no half-deleted checkpoint is
   * committed.
   */
  private static void fence(Path earlier, Path staging) throws IOException {
    Path trash = staging.resolve(earlier.getFileName());
    if (moveIfPresent(earlier, trash)) {
      for (Path entry : entries(trash)) {
        moveIfPresent(entry, trash.resolve("fenced-" + entry.getFileName()));
      }
      delete(trash);
    }
  }

  private static boolean moveIfPresent(Path source, Path target) throws IOException {
    try {
      Files.move(source, target, ATOMIC_MOVE);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Removes the staging directory of a job that writes no more. */
  void release(String staging) {
    delete(root.resolve(staging));
  }

  /** Checks that this rank sees the directory that the first rank has claimed. */
  void requireShared(String staging) {
    if (!Files.isDirectory(root.resolve(staging))) {
      throw new CheckpointException(
          "the checkpoint directory %s is not the one that the first rank sees, or another job has taken it over; put it on a file system that all hosts share"
              .formatted(root));
    }
  }

  /**
   * Checks that the directory's newest checkpoint is the one last reported to the driver, or the
   * next. The job may have crashed after committing a checkpoint but before reporting it.
   */
  void requireLast(long reported, Claim claim) {
    if (claim.number() < reported || claim.number() > reported + 1) {
      throw new CheckpointException(
          "the job has reached %s, but finds %s in %s; put the directory on a file system that all hosts share, and let nothing else change it"
              .formatted(describe(reported), describe(claim.number()), root));
    }
  }

  private static String describe(long number) {
    return number == 0 ? "no checkpoint" : "checkpoint " + number;
  }

  /**
   * Creates the directory into which the ranks write a checkpoint. Only the first rank calls this,
   * so that a leftover rank of an earlier run can't recreate a directory that {@link #claim} has
   * removed.
   */
  void begin(String staging, long number) {
    try {
      PrivateDirectory.newDirectory(pending(staging, number));
    } catch (IOException e) {
      throw notWritten(staging, number, e);
    }
  }

  /** Writes the file of a rank to stable storage. */
  Part write(String staging, long number, int index, byte[] state) {
    try {
      writeDurably(pending(staging, number).resolve("rank-" + index), state);
      return Part.of(state);
    } catch (IOException e) {
      throw notWritten(staging, number, e);
    }
  }

  /** Commits a checkpoint whose files are all written, and removes old ones. */
  void commit(String staging, long number, List<Part> parts) {
    Path pending = pending(staging, number);
    try {
      writeDurably(pending.resolve(MANIFEST), manifest(number, parts).getBytes(ISO_8859_1));
      sync(pending);
      Files.move(pending, directory(number), ATOMIC_MOVE);
      sync(root);
    } catch (IOException e) {
      throw notWritten(staging, number, e);
    }
    removeUpTo(number - KEPT, root.resolve(staging));
  }

  /**
   * Deletes the checkpoints up to {@code number}. Each is moved into {@code staging} first, so that
   * a crash leaves no partial checkpoint under a valid name.
   */
  private void removeUpTo(long number, Path staging) {
    try {
      for (long old : committed()) {
        Path trash = staging.resolve(PREFIX + old);
        if (old <= number && hasOnlyOwnFiles(old) && moveIfPresent(directory(old), trash)) {
          delete(trash);
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot remove an old checkpoint from {}: {}", root, e.toString());
    }
  }

  /** Returns whether a checkpoint has a manifest and only files that a job writes. */
  private boolean hasOnlyOwnFiles(long number) throws IOException {
    Path directory = directory(number);
    return Files.isDirectory(directory, NOFOLLOW_LINKS)
        && Files.exists(directory.resolve(MANIFEST))
        && entries(directory).stream().allMatch(file -> matches(OWN_FILE, file));
  }

  private CheckpointException notWritten(String staging, long number, IOException e) {
    String why =
        Files.notExists(root.resolve(staging))
            ? "another job has taken over the directory, or it was deleted; give each job its own"
            : e + "; check the free space and the permissions";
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
      byte[] state = read(file, Math.toIntExact(size));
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

  /** Reads and verifies the manifest of a checkpoint, and returns its entries by rank. */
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
        throw damaged(number, file + " has the wrong checksum, or is that of another checkpoint");
      }
    } catch (NumberFormatException e) {
      throw damaged(number, file + " is malformed");
    } catch (IOException e) {
      throw unreadable(number, file, e);
    }
    if (parts.size() != ranks) {
      throw new CheckpointException(
          "%s was written by a job of size %s, but this job has size %s; use as many ranks, or another directory"
              .formatted(directory(number), parts.size(), ranks));
    }
    return parts;
  }

  private CheckpointException unreadable(long number, Path file, IOException e) {
    return e instanceof NoSuchFileException
        ? damaged(number, file + " is missing")
        : new CheckpointException(
            "cannot read " + file + ": " + e + "; check the file and its permissions", e);
  }

  private CheckpointException damaged(long number, String how) {
    return new CheckpointException(
        "checkpoint %s is damaged: %s. Restore it from a backup, or delete %s to resume from the one before it, or from the start"
            .formatted(number, how, directory(number)));
  }

  Path file(long number, int index) {
    return directory(number).resolve("rank-" + index);
  }

  Path directory(long number) {
    return root.resolve(PREFIX + number);
  }

  private Path pending(String staging, long number) {
    return root.resolve(staging).resolve(Long.toString(number));
  }

  /** Returns the numbers of the checkpoints, newest first. */
  private List<Long> committed() throws IOException {
    return entries(COMMITTED).stream()
        .map(entry -> Long.parseLong(entry.getFileName().toString().substring(PREFIX.length())))
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  private List<Path> entries(Pattern name) throws IOException {
    return entries(root).stream().filter(entry -> matches(name, entry)).toList();
  }

  private static boolean matches(Pattern name, Path file) {
    return name.matcher(file.getFileName().toString()).matches();
  }

  private static List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Deletes as much of a directory tree as possible. A later {@link #claim} removes the rest. */
  private static void delete(Path tree) {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("cannot delete {} yet", tree, e);
    }
  }

  private static byte[] read(Path file, int size) throws IOException {
    byte[] bytes = new byte[size];
    try (InputStream in = Files.newInputStream(file)) {
      for (int left = size; left > 0; left -= CHUNK_BYTES) {
        // Ignore the number of bytes read. The caller's checksum test detects a truncated file.
        in.readNBytes(bytes, size - left, Math.min(CHUNK_BYTES, left));
      }
    }
    return bytes;
  }

  private static void writeDurably(Path file, byte[] bytes) throws IOException {
    try (FileChannel out = FileChannel.open(PrivateDirectory.newFile(file), WRITE)) {
      int done = 0;
      while (done < bytes.length) {
        done += out.write(ByteBuffer.wrap(bytes, done, Math.min(CHUNK_BYTES, bytes.length - done)));
      }
      out.force(true);
    }
  }

  /** Forces the entries of a directory to disk, except on Windows, which can't open a directory. */
  private static void sync(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel channel = FileChannel.open(directory, READ)) {
        channel.force(true);
      }
    }
  }
}
