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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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
 * rankmesh-staging-UUID/             the {@link StagingArea} of an attempt
 * provenance                         the {@link ProvenanceFile}
 * </pre>
 *
 * <p>A checkpoint is committed by renaming its directory, so one that has its final name was
 * complete. An attempt first removes the staging areas of earlier ones. That fences ranks which
 * have outlived their driver: their writes and renames fail.
 */
record CheckpointDirectory(Path root) {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointDirectory.class);
  private static final String PREFIX = "checkpoint-";
  private static final Pattern COMMITTED = Pattern.compile(PREFIX + "[1-9][0-9]{0,17}");
  private static final String STAGING_PREFIX = "rankmesh-staging-";
  private static final Pattern STAGING = Pattern.compile(STAGING_PREFIX + "[0-9a-f-]{36}");
  private static final Pattern DRAFTS = Pattern.compile(STAGING.pattern() + StagingArea.DRAFTS);
  private static final Pattern OWN_FILE = Pattern.compile("manifest|files|rank-[0-9]+");

  /** The number of checkpoints to keep. The older one is a fallback if the newest is damaged. */
  private static final int KEPT = 2;

  /** How many checkpoints in a row a running job may delete before a reader has opened one. */
  private static final int MAX_OPENINGS = 100;

  /**
   * Takes over the directory: prevents all earlier attempts from committing, and returns the area
   * of the new one.
   */
  StagingArea claim() {
    StagingArea staging = new StagingArea(this, STAGING_PREFIX + UUID.randomUUID());
    try {
      PrivateDirectory.newDirectory(staging.path());
      // Drafts come last. An attempt that lost them first could commit a part of its files.
      for (Pattern kind : List.of(STAGING, DRAFTS)) {
        for (Path earlier : entries(kind)) {
          if (!earlier.equals(staging.path())) {
            fence(earlier, staging.path());
          }
        }
      }
      PrivateDirectory.newDirectory(staging.drafts());
      return staging;
    } catch (IOException e) {
      throw unusable(e);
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

  /**
   * Marks an attempt as running, until the lock is closed or this process exits. Returns empty on a
   * file system without locks. Only a refusal depends on them, and no commit does.
   */
  static Optional<PrivateDirectory.Lock> lock(Path staging) {
    try {
      return PrivateDirectory.lock(staging.toRealPath());
    } catch (IOException e) {
      LOG.debug("cannot lock {}", staging, e);
      return Optional.empty();
    }
  }

  /** Returns the staging areas of the attempts that are known to be running. */
  List<Path> running() {
    List<Path> running = new ArrayList<>();
    try {
      for (Path staging : entries(STAGING)) {
        try {
          Optional<PrivateDirectory.Lock> lock = PrivateDirectory.lock(staging.toRealPath());
          if (lock.isPresent()) {
            lock.get().close();
          } else {
            running.add(staging);
          }
        } catch (IOException e) {
          LOG.debug("cannot tell whether {} is in use", staging, e);
        }
      }
      return running;
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Opens the newest checkpoint, if there is one. Opens a newer one if a running job deletes it
   * meanwhile.
   */
  <T> Optional<T> openLast(LongFunction<T> open) {
    for (int openings = 1; ; openings++) {
      Optional<Long> last;
      try {
        last = committed().stream().findFirst();
      } catch (IOException e) {
        throw unusable(e);
      }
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
   * Checks that the directory's newest checkpoint is the one last reported to the driver, or the
   * next. The job may have crashed after committing a checkpoint but before reporting it.
   */
  void requireLast(long reported, long found) {
    if (found < reported || found > reported + 1) {
      throw new CheckpointException(
          "the job has reached %s, but finds %s in %s; put the directory on a file system that all hosts share, and let nothing else change it"
              .formatted(describe(reported), describe(found), root));
    }
  }

  private static String describe(long number) {
    return number == 0 ? "no checkpoint" : "checkpoint " + number;
  }

  /**
   * Deletes the checkpoints that {@code newest} has made obsolete. Each is moved into {@code
   * staging} first, so that a crash leaves no partial checkpoint under a valid name.
   */
  void removeOld(long newest, Path staging) {
    try {
      for (long old : committed()) {
        Path trash = staging.resolve(PREFIX + old);
        if (old <= newest - KEPT && hasOnlyOwnFiles(old) && moveIfPresent(path(old), trash)) {
          delete(trash);
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot remove an old checkpoint from {}: {}", root, e.toString());
    }
  }

  /** Returns whether a checkpoint has a manifest and only entries that a job writes. */
  private boolean hasOnlyOwnFiles(long number) throws IOException {
    Path directory = path(number);
    return Files.isDirectory(directory, NOFOLLOW_LINKS)
        && Files.exists(directory.resolve(Manifest.NAME))
        && entries(directory).stream().allMatch(file -> matches(OWN_FILE, file));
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

  /** Deletes as much of a directory tree as possible. A later {@link #claim} removes the rest. */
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
