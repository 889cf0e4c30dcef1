package io.rankmesh.internal.compute.checkpoint;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory with a job's checkpoints.
 *
 * <pre>
 * checkpoint-7/rank-0, rank-1, ...   the state of each rank
 * checkpoint-7/files/                the files that the ranks have saved
 * checkpoint-7/manifest              the shape of the job, and all sizes and checksums
 * rankmesh-run-ID/                   the {@link Claim} of the latest run
 * provenance                         the {@link ProvenanceFile}
 * </pre>
 *
 * <p>A checkpoint is committed by renaming its directory, so one that has its final name was
 * complete.
 */
record CheckpointDirectory(Path root) {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointDirectory.class);
  private static final String PREFIX = "checkpoint-";
  private static final Pattern COMMITTED = Pattern.compile(PREFIX + "([1-9][0-9]{0,17})");
  private static final Pattern OWN_FILE = Pattern.compile("manifest|files|rank-[0-9]+");

  /** The number of checkpoints to keep. The older one is a fallback if the newest is damaged. */
  static final int KEPT = 2;

  /**
   * How many times {@code openLast} tries to open the newest checkpoint. An attempt fails if a
   * running job deletes that checkpoint in the meantime.
   */
  private static final int MAX_OPENINGS = 100;

  static boolean moveIfPresent(Path source, Path target) throws IOException {
    try {
      Files.move(source, target, ATOMIC_MOVE);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /**
   * Opens the newest checkpoint, if there is one. Opens a newer one if a running job deletes it
   * meanwhile.
   */
  <T> Optional<T> openLast(LongFunction<T> open) {
    for (int openings = 1; ; openings++) {
      Optional<Long> last = numbers(COMMITTED).stream().findFirst();
      try {
        return last.map(open::apply);
      } catch (CheckpointException e) {
        if (!Files.notExists(path(last.orElseThrow())) || openings == MAX_OPENINGS) {
          throw e;
        }
      }
    }
  }

  /**
   * Deletes the checkpoints that {@code newest} has made obsolete. Each is moved into {@code
   * staging} first, so that a crash leaves no partial checkpoint under a valid name.
   */
  void removeOld(long newest, Path staging) {
    try {
      for (long old : numbers(COMMITTED)) {
        Path trash = staging.resolve(PREFIX + old);
        if (old <= newest - KEPT && hasOnlyOwnFiles(old) && moveIfPresent(path(old), trash)) {
          delete(trash);
        }
      }
    } catch (IOException | CheckpointException e) {
      LOG.warn("cannot remove an old checkpoint from {}: {}", root, e.toString());
    }
  }

  /**
   * Throws if a newer version of Rankmesh has written any file here. Even an old checkpoint counts,
   * because a run would delete it.
   */
  void refuseNewerFormats() {
    try {
      for (Path checkpoint : entries(COMMITTED)) {
        Format.CHECKPOINT.refuseNewer(checkpoint.resolve(Manifest.NAME));
      }
      for (Path results : entries(StoredResults.RESULTS)) {
        Format.MAP_RESULTS.refuseNewer(results);
      }
      for (Path claim : entries(Claim.CLAIMS)) {
        Format.CLAIM.refuseNewer(claim.resolve(Claim.FORMAT));
      }
      Format.PROVENANCE.refuseNewer(root.resolve(ProvenanceFile.NAME));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** Throws if the directory lacks its parent or the target of its link, as on a missing volume. */
  void requireParent() {
    try {
      Path needed =
          Files.isSymbolicLink(root)
              ? root.resolveSibling(Files.readSymbolicLink(root))
              : root.getParent();
      if (needed != null && Files.notExists(needed)) {
        throw new CheckpointException(
            "cannot use the checkpoint directory %s, because %s does not exist on this machine; mount its volume, or create that directory to start afresh"
                .formatted(root, needed));
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** Returns whether a checkpoint has a manifest and only entries that a job writes. */
  private boolean hasOnlyOwnFiles(long number) throws IOException {
    Path directory = path(number);
    return Files.isDirectory(directory, NOFOLLOW_LINKS)
        && Files.exists(directory.resolve(Manifest.NAME))
        && PrivateDirectory.list(directory, "*").stream().allMatch(file -> matches(OWN_FILE, file));
  }

  CheckpointException unusable(IOException e) {
    return new CheckpointException(
        "cannot use the checkpoint directory %s: %s; check the free space and the permissions"
            .formatted(root, e),
        e);
  }

  /** Returns the directory of a committed checkpoint. */
  Path path(long number) {
    return root.resolve(PREFIX + number);
  }

  /**
   * Returns the numbers in the file names that match a pattern, highest first. The pattern's first
   * capturing group must match the number.
   */
  List<Long> numbers(Pattern name) {
    return entries(name).stream()
        .map(entry -> Long.valueOf(name.matcher(entry.getFileName().toString()).replaceAll("$1")))
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Returns the entries with this name; none if the directory does not exist. */
  List<Path> entries(Pattern name) {
    try {
      return PrivateDirectory.list(root, "*").stream()
          .filter(entry -> matches(name, entry))
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private static boolean matches(Pattern name, Path file) {
    return name.matcher(file.getFileName().toString()).matches();
  }

  /** Returns a directory and all that is below it, each directory before its content. */
  static List<Path> tree(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Returns the name that a saved file has in the manifest, given the top of the saved files. */
  static String nameOf(Path file, Path top) {
    Path name = Path.of(Manifest.FILES).resolve(top.relativize(file));
    return name.toString().replace(File.separatorChar, '/');
  }

  /** Deletes as much of a directory tree as possible. The next {@link Claim} removes the rest. */
  static void delete(Path tree) {
    try {
      List<Path> files = tree(tree);
      for (int last = files.size() - 1; last >= 0; last--) {
        Files.deleteIfExists(files.get(last));
      }
    } catch (IOException e) {
      LOG.debug("cannot delete {} yet", tree, e);
    }
  }
}
