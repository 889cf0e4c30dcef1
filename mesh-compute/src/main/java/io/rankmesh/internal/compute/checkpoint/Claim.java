package io.rankmesh.internal.compute.checkpoint;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.time.WallClock;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The right of one run to change a checkpoint directory. A run is one job with all its attempts, or
 * one map. All methods may block, and throw {@link CheckpointException}.
 *
 * <p>A claim is a subdirectory. A run takes the checkpoint directory by moving all other claims
 * into its own, so exactly one of several competing runs is left. It makes each later change by a
 * rename into or out of its claim, which fails once the claim is gone. This needs no locks, and
 * holds however long a run is suspended. A claim stays after its run has ended, so that the runs
 * before it can name their successor.
 *
 * <pre>
 * rankmesh-run-ID/format      the version of its {@link Format}
 * rankmesh-run-ID/2/          the {@link StagingArea} of attempt 2 of a job
 * rankmesh-drafts-ID/2/       where the ranks of that attempt save their files
 * </pre>
 *
 * <p>The drafts are outside the claim, because a library may create the parents of its files. It
 * would otherwise bring a lost claim back.
 *
 * @param run a result of {@link #newRun}
 */
public record Claim(CheckpointDirectory directory, String run) {
  static final String FORMAT = "format";

  private static final String PREFIX = "rankmesh-run-";
  private static final String DRAFTS_PREFIX = "rankmesh-drafts-";
  private static final String RUN = "(\\d{1,15})-(\\d+)-(.+)-[0-9a-f]{8}-[0-9a-f]{8}";
  static final Pattern CLAIMS = Pattern.compile(PREFIX + RUN);
  private static final Pattern DRAFTS = Pattern.compile(DRAFTS_PREFIX + RUN);
  private static final Pattern ATTEMPTS = Pattern.compile("(\\d{1,9})");

  /** Returns a unique id for a run that this process starts now. It is a valid file name. */
  public static String newRun() {
    long pid = ProcessHandle.current().pid();
    String unique = UUID.randomUUID().toString().substring(0, 8);
    return WallClock.now().getEpochSecond() + "-" + pid + "-" + Platform.MACHINE + "-" + unique;
  }

  Path path() {
    return directory.root().resolve(PREFIX + run);
  }

  Path drafts() {
    return directory.root().resolve(DRAFTS_PREFIX + run);
  }

  /**
   * Takes the directory from all other runs.
   *
   * @param check throws if this run may not continue the stored work. It is called first, so that a
   *     refused run harms no other, and again when no other run can change that work. If another
   *     program stores its first work just between the two, both runs fail.
   */
  void take(Runnable check) {
    directory.refuseNewerFormats();
    check.run();
    try {
      StagingArea.createUnlessPresent(path());
    } catch (IOException e) {
      throw directory.unusable(e);
    }
    writeFormat();
    // Remove the claims of other runs before their drafts (uncommitted files). A run that lost its
    // drafts but still had its claim could commit an incomplete checkpoint.
    for (Pattern kind : List.of(CLAIMS, DRAFTS)) {
      directory.entries(kind).stream()
          .filter(entry -> !entry.equals(path()) && !entry.equals(drafts()))
          .forEach(other -> fence(other, 2));
    }
    requireHeld();
    directory.refuseNewerFormats();
    check.run();
  }

  private void writeFormat() {
    try {
      Files.writeString(PrivateDirectory.newFile(path().resolve(FORMAT)), Format.CLAIM.line());
    } catch (FileAlreadyExistsException e) {
      // An earlier attempt of this run has written it.
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Creates the area of an attempt, and prevents the earlier ones from committing. Throws if a
   * later one has begun, as when this rank was suspended and has been replaced.
   */
  void beginAttempt(int attempt) {
    requireHeld();
    try {
      StagingArea.createUnlessPresent(drafts());
      for (Path parent : List.of(path(), drafts())) {
        IntStream.range(1, attempt).forEach(old -> fence(parent.resolve(Integer.toString(old)), 1));
        PrivateDirectory.newDirectory(parent.resolve(Integer.toString(attempt)));
      }
    } catch (IOException e) {
      throw unusable(e);
    }
    if (new CheckpointDirectory(path()).numbers(ATTEMPTS).stream().anyMatch(it -> it > attempt)) {
      throw new CheckpointException("a later attempt has begun in " + directory.root());
    }
  }

  /**
   * Deletes a directory of another run or attempt, so that its owner can no longer commit from it.
   * The directory is first moved into this claim, and its children are moved too, because a commit
   * in progress may have resolved its path already. Either the move or the commit then fails, so no
   * half-deleted checkpoint is committed.
   *
   * @param depth the number of levels from the entry down to an uncommitted checkpoint
   */
  private void fence(Path entry, int depth) {
    Path trash = path().resolve("fenced-" + UUID.randomUUID());
    try {
      boolean isMoved = CheckpointDirectory.moveIfPresent(entry, trash);
      if (isMoved && depth > 0 && Files.isDirectory(trash, NOFOLLOW_LINKS)) {
        PrivateDirectory.list(trash, "*").forEach(content -> fence(content, depth - 1));
      }
    } catch (IOException e) {
      throw unusable(e);
    }
    CheckpointDirectory.delete(trash);
  }

  /** Throws if this run has lost the directory, and names the run that has it now. */
  void requireHeld() {
    if (Files.notExists(path())) {
      directory.requireParent();
      throw new CheckpointException("this run has lost %s: %s".formatted(directory.root(), why()));
    }
  }

  private String why() {
    for (Path other : directory.entries(CLAIMS)) {
      Matcher id = CLAIMS.matcher(other.getFileName().toString());
      if (id.matches()) {
        Instant start = Instant.ofEpochSecond(Long.parseLong(id.group(1)));
        return "the run that process %s on %s started at %s has taken it over. If both should run, give each its own directory"
            .formatted(id.group(2), id.group(3), start);
      }
    }
    return "it was deleted or replaced, or this host has another directory under that path; put it on a file system that all hosts share, and let nothing else change it";
  }

  /** Returns the error for a failed access. Throws instead if the loss of the claim explains it. */
  CheckpointException unusable(IOException e) {
    requireHeld();
    return directory.unusable(e);
  }
}
