package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.FileSaver;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where one attempt of a job writes its checkpoints, until it commits them by renaming. A later
 * attempt or run removes the area, which makes all methods fail.
 *
 * <pre>
 * rankmesh-run-ID/2/8/        checkpoint 8, while attempt 2 writes it
 * rankmesh-drafts-ID/2/8-3/   where rank 3 saves its files for it
 * </pre>
 */
record StagingArea(Claim claim, int attempt) {
  Path path() {
    return claim.path().resolve(Integer.toString(attempt));
  }

  Path drafts() {
    return claim.drafts().resolve(Integer.toString(attempt));
  }

  private Path pending(long number) {
    return path().resolve(Long.toString(number));
  }

  /**
   * Creates the directory into which the ranks write a checkpoint. Only the first rank calls this,
   * and no method creates missing parents, so a leftover rank can't recreate a removed area.
   */
  void begin(long number) {
    try {
      PrivateDirectory.newDirectory(pending(number));
    } catch (IOException e) {
      throw notWritten(number, e);
    }
  }

  /** Writes the state of a rank to stable storage. */
  Entry write(long number, int index, byte[] state) {
    String file = Manifest.stateOf(index);
    try {
      writeDurably(pending(number).resolve(file), state);
      return new Entry(file, state.length, Manifest.checksum(state));
    } catch (IOException e) {
      throw notWritten(number, e);
    }
  }

  /** Lets a rank save its files, and adds them to those of the other ranks, on stable storage. */
  List<Entry> save(long number, int index, FileSaver saver) {
    Path draft = drafts().resolve(number + "-" + index);
    try {
      PrivateDirectory.newDirectory(draft);
      saver.save(draft);
      return adopt(draft, pending(number));
    } catch (IOException e) {
      throw notWritten(number, e);
    } catch (RuntimeException e) {
      throw Files.notExists(path()) ? notWritten(number, e) : e;
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw notWritten(number, e);
    } finally {
      CheckpointDirectory.delete(draft);
    }
  }

  /** Moves the files of a draft into a checkpoint, and returns their entries. */
  private static List<Entry> adopt(Path draft, Path checkpoint) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Path source : CheckpointDirectory.tree(draft)) {
      String name = CheckpointDirectory.nameOf(source, draft);
      Path target = checkpoint.resolve(name);
      if (!target.endsWith(source.getFileName()) && !source.equals(draft)) {
        throw new CheckpointException(
            source + " has a name that is invalid in this locale; rename it");
      }
      if (Files.isDirectory(source, NOFOLLOW_LINKS)) {
        createUnlessPresent(target);
        entries.add(Entry.ofDirectory(name));
      } else if (Files.isRegularFile(source, NOFOLLOW_LINKS)) {
        try (FileChannel file = FileChannel.open(source)) {
          entries.add(Entry.scan(name, file, Manifest.Sink.NONE));
          file.force(true);
        }
        if (!hasOtherNames(source)) {
          PrivateDirectory.restrictTo(checkpoint, source);
        }
        Files.move(source, target, ATOMIC_MOVE);
      } else {
        throw new CheckpointException(
            source + " is a symbolic link or a special file; save a copy of its content instead");
      }
    }
    for (Entry entry : entries) {
      if (entry.isDirectory()) {
        sync(checkpoint.resolve(entry.name()));
      }
    }
    return entries;
  }

  /** Returns whether a file is a hard link, whose permissions are also those of the user's file. */
  private static boolean hasOtherNames(Path file) throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix")
        && (int) Files.getAttribute(file, "unix:nlink") > 1;
  }

  static void createUnlessPresent(Path directory) throws IOException {
    try {
      PrivateDirectory.newDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (Files.isRegularFile(directory)) {
        throw e;
      }
    }
  }

  /**
   * Returns the entries of all ranks, sorted by name. Throws if two ranks have saved the same file,
   * because one has then replaced the other's.
   */
  List<Entry> merge(long number, List<List<Entry>> byRank) {
    Map<String, Entry> all = new TreeMap<>();
    Map<String, Integer> savers = new HashMap<>();
    for (int index = 0; index < byRank.size(); index++) {
      for (Entry entry : byRank.get(index)) {
        all.put(entry.name(), entry);
        Integer earlier = savers.putIfAbsent(entry.name(), index);
        if (earlier != null && !entry.isDirectory()) {
          throw new CheckpointException(
              "cannot write %s: the ranks with the indices %s and %s have both saved this file; put rank.index() into its name, or save it on one rank only"
                  .formatted(claim.directory().path(number).resolve(entry.name()), earlier, index));
        }
      }
    }
    return List.copyOf(all.values());
  }

  /** Commits a checkpoint whose files are all written, and removes old ones. */
  void commit(Manifest manifest) {
    long number = manifest.number();
    Path pending = pending(number);
    try {
      writeDurably(pending.resolve(Manifest.NAME), manifest.text().getBytes(ISO_8859_1));
      sync(pending);
      Files.move(pending, claim.directory().path(number), ATOMIC_MOVE);
      sync(claim.directory().root());
    } catch (IOException e) {
      throw notWritten(number, e);
    }
    claim.directory().removeOld(number, path());
  }

  /** Removes the area of an attempt that writes no more. */
  void remove() {
    CheckpointDirectory.delete(path());
    CheckpointDirectory.delete(claim.drafts());
  }

  private CheckpointException notWritten(long number, Exception e) {
    claim.requireHeld();
    String why =
        Files.notExists(path())
            ? "a later attempt of the job has replaced this one"
            : e instanceof IOException
                ? e + "; check the free space and the permissions"
                : "the code that saves its files threw " + e;
    return new CheckpointException(
        "cannot write " + claim.directory().path(number) + ": " + why, e);
  }

  static void writeDurably(Path file, byte[] bytes) throws IOException {
    try (FileChannel out = FileChannel.open(PrivateDirectory.newFile(file), WRITE)) {
      int done = 0;
      while (done < bytes.length) {
        int length = Math.min(Manifest.CHUNK_BYTES, bytes.length - done);
        done += out.write(ByteBuffer.wrap(bytes, done, length));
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
