package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that records which program has written a checkpoint directory. It is written before the
 * first checkpoint or result. All methods may block, and throw {@link CheckpointException}.
 *
 * <p>It has a random id, and a digest for each input, which is salted with that id. The value of
 * {@code MESH_ACCEPT_CHANGE}, with which the user accepts a changed program, depends on the id too.
 * Accepting replaces the id, so each value works only once.
 */
final class ProvenanceFile {
  private static final Logger LOG = LoggerFactory.getLogger(ProvenanceFile.class);
  private static final String ID = "id";
  private static final int MAX_NAMED_CHANGES = 8;

  private final CheckpointLocation location;
  private final Path file;

  ProvenanceFile(CheckpointLocation location) {
    this.location = location;
    this.file = Path.of(location.path(), "provenance");
  }

  /**
   * Refuses a directory that another program has produced, unless the user has accepted the change.
   *
   * @param hasWork whether the directory has checkpoints or results, and so must have this file
   */
  void check(boolean hasWork) {
    try {
      if (hasWork || Files.exists(file)) {
        compare();
      }
    } catch (IOException e) {
      throw location.unusable(e);
    }
  }

  /** Writes the provenance file if it is missing, and checks that it matches this program. */
  void create() {
    try {
      if (Files.notExists(file)) {
        write();
      }
    } catch (FileAlreadyExistsException e) {
      LOG.debug("another program has just created {}", file, e);
    } catch (IOException e) {
      throw location.unusable(e);
    }
    check(true);
  }

  private void compare() throws IOException {
    Properties stored = new Properties();
    if (Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        stored.load(in);
      } catch (IllegalArgumentException damaged) {
        stored.clear();
      }
    }
    String id = stored.getProperty(ID, "");
    List<String> changes = changes(stored, content(id));
    if (changes.isEmpty()) {
      return;
    }
    String code = "%08x".formatted((int) Digests.of((id + changes).getBytes(UTF_8)));
    String how = id.isEmpty() ? "has left no valid " + file : "differs in " + describe(changes);
    if (!location.acceptedChanges().contains(code)) {
      throw new CheckpointException(
          "%s has the work of a program that %s. If that work is still valid, run the program once with the environment variable MESH_ACCEPT_CHANGE=%s. Otherwise delete the directory, or use another one"
              .formatted(location.path(), how, code));
    }
    write(StandardCopyOption.ATOMIC_MOVE);
    LOG.warn(
        "keeping the work in {}, although it is that of a program that {}", location.path(), how);
  }

  /**
   * Returns the inputs whose digests differ between the stored file and this program: the modified
   * ones, and then those that were added or removed. A jar that was only renamed does not count.
   */
  private static List<String> changes(Properties stored, Properties own) {
    return Stream.of(stored, own)
        .flatMap(inputs -> inputs.stringPropertyNames().stream())
        .distinct()
        .filter(input -> !Objects.equals(stored.get(input), own.get(input)))
        .filter(input -> !isRenamed(input, stored, own) && !isRenamed(input, own, stored))
        .sorted(
            Comparator.<String, Boolean>comparing(
                    input -> !stored.containsKey(input) || !own.containsKey(input))
                .thenComparing(input -> input.startsWith("class "))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private static boolean isRenamed(String input, Properties from, Properties to) {
    return (input.startsWith("jar ") || input.startsWith("shipped "))
        && !to.containsKey(input)
        && to.containsValue(from.get(input));
  }

  /**
   * Lists changed inputs for an error message. Omits "the captured values" if it can name a
   * specific value.
   */
  private static String describe(List<String> all) {
    boolean namesAValue = all.stream().anyMatch(input -> input.startsWith("a captured "));
    List<String> changes =
        all.stream().filter(input -> !namesAValue || !input.equals("the captured values")).toList();
    int more = changes.size() - MAX_NAMED_CHANGES;
    return more <= 0
        ? String.join(", ", changes)
        : String.join(", ", changes.subList(0, MAX_NAMED_CHANGES)) + " and " + more + " more";
  }

  private Properties content(String id) {
    Properties content = new Properties();
    content.put(ID, id);
    location
        .provenance()
        .forEach(
            (input, digest) ->
                content.put(input, Long.toHexString(Digests.of((id + digest).getBytes(UTF_8)))));
    return content;
  }

  private void write(CopyOption... move) throws IOException {
    String id = UUID.randomUUID().toString();
    Path draft = file.resolveSibling("provenance-" + id);
    try {
      try (FileOutputStream out = new FileOutputStream(PrivateDirectory.newFile(draft).toFile())) {
        content(id).store(out, "The digests of what has produced this directory");
        out.getFD().sync();
      }
      Files.move(draft, file, move);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
