package io.rankmesh.internal.compute.checkpoint;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.CheckpointOption;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoint directory of a job or of a {@code Compute.map} call.
 *
 * @param provenance identifies the program that uses it
 * @param acceptedChanges the values of {@code MESH_ACCEPT_CHANGE}, with which the user keeps the
 *     work of a changed program; see {@link ProvenanceFile}
 */
@JsonTypeName("checkpoint-location")
public record CheckpointLocation(
    String path,
    List<CheckpointOption> options,
    ProgramDigests provenance,
    List<String> acceptedChanges) {
  /** The logger of the progress messages that {@code mesh run} shows. */
  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");

  /** Returns the location of a program that is not identified yet. */
  public static CheckpointLocation of(
      Path directory, List<CheckpointOption> options, List<String> acceptedChanges) {
    return new CheckpointLocation(
        directory.toAbsolutePath().normalize().toString(),
        options,
        new ProgramDigests(Map.of(), Map.of(), Optional.empty()),
        acceptedChanges);
  }

  /**
   * Returns a copy with the digests of the program's code and inputs. {@link ProvenanceFile} uses
   * them to refuse the checkpoints of a different program.
   */
  public CheckpointLocation withProvenance(ProgramDigests digests) {
    return new CheckpointLocation(path, options, digests, acceptedChanges);
  }

  /** Creates the directory if necessary, but not its parent, and checks who can write to it. */
  Path create() {
    directory().requireParent();
    Path directory = Path.of(path);
    try {
      if (options.contains(CheckpointOption.ALLOW_OTHER_WRITERS)) {
        Files.createDirectories(directory);
      } else if (!PrivateDirectory.createOrCheck(directory)) {
        throw new CheckpointException(
            "the checkpoint directory %s is owned or writable by other users, who could run code through it; use one of your own without write access for others (chmod go-w), or pass CheckpointOption.ALLOW_OTHER_WRITERS"
                .formatted(path));
      }
      return directory;
    } catch (IOException e) {
      throw directory().unusable(e);
    }
  }

  CheckpointDirectory directory() {
    return new CheckpointDirectory(Path.of(path));
  }

  /**
   * Logs that a job or a {@code Compute.map} call resumes from stored work, such as {@code
   * "checkpoint 7"}.
   */
  public void logResumption(String what) {
    PROGRESS.info("resuming from {} in {}; delete the directory to start afresh", what, path);
  }

  /** Logs that a job or a {@code Compute.map} call has found no stored work. */
  public void logFreshStart() {
    PROGRESS.info("starting afresh, because {} has no work to resume", path);
  }
}
