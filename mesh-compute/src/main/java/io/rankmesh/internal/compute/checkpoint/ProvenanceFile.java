package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests.NamedDigest;
import io.rankmesh.internal.compute.closure.MeshFiles;
import io.rankmesh.internal.compute.graph.Digests;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that records which program has written the newest work in a checkpoint directory. It
 * changes only just before a program stores work, so one that fails earlier or only reads locks out
 * nobody. All methods may block, and throw {@link CheckpointException}.
 *
 * <p>It has a random id, and a digest for each input, which is salted with that id. The value of
 * {@code MESH_ACCEPT_CHANGE}, with which the user accepts a changed program, depends on the id too.
 * Recording that program replaces the id, so each value works for one change.
 */
final class ProvenanceFile {
  private static final Logger LOG = LoggerFactory.getLogger(ProvenanceFile.class);
  static final String NAME = "provenance";
  private static final String ID = "id";
  private static final String JAR = "jar ";
  private static final String ALL_VALUES = "the captured values";

  /**
   * The prefix of the key under which the digest of a single captured value is stored. These
   * digests serve only to tell the user which value differs when {@link #ALL_VALUES} has changed.
   */
  private static final String VALUE = "value ";

  /**
   * The prefix of a static field or variable. Earlier builds take it for a value, and ignore it.
   */
  private static final String INPUT = VALUE + ProgramDigests.INPUT;

  private static final int MAX_NAMED_CHANGES = 8;

  private final CheckpointLocation location;
  private final Path file;

  ProvenanceFile(CheckpointLocation location) {
    this.location = location;
    this.file = Path.of(location.path(), NAME);
  }

  /**
   * How this program differs from a recorded one.
   *
   * @param how describes the difference, worded to follow "a program that" in a message
   * @param code the value of {@code MESH_ACCEPT_CHANGE} that accepts it
   */
  private record Change(String how, String code) {}

  /**
   * Refuses a directory that another program has produced, unless the user has accepted the change.
   * Changes nothing.
   *
   * @param hasWork whether the directory has checkpoints or results, and so must have this file
   */
  void check(boolean hasWork) {
    if (hasWork || Files.exists(file)) {
      change().ifPresent(this::requireAccepted);
    }
  }

  private void requireAccepted(Change change) {
    if (!location.acceptedChanges().contains(change.code())) {
      throw new CheckpointException(
          "%s has the work of a program that %s. To read a checkpoint, use Checkpoint.latest. To start afresh, use another directory. If that work is still valid, continue it, which ends any run that still uses the directory, with the environment variable MESH_ACCEPT_CHANGE=%s"
              .formatted(location.path(), change.how(), change.code()));
    }
  }

  /** Records this program, which is about to store work. Refuses as {@link #check} does. */
  void record(Claim claim) {
    claim.requireHeld();
    Optional<Change> change = Files.exists(file) ? change() : Optional.empty();
    change.ifPresent(this::requireAccepted);
    if (change.isPresent() || Files.notExists(file) || isIncomplete(read())) {
      String id = UUID.randomUUID().toString();
      Path draft = claim.path().resolve(NAME + "-" + id);
      try {
        var text = new ByteArrayOutputStream();
        text.writeBytes(Format.PROVENANCE.line().getBytes(UTF_8));
        content(id).store(text, "The digests of what has produced this directory");
        StagingArea.writeDurably(draft, text.toByteArray());
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        throw claim.unusable(e);
      }
    }
    change.ifPresent(it ->
        LOG.warn("continuing the work in {} of a program that {}", location.path(), it.how()));
  }

  /**
   * Returns whether the record of this same program lacks something, as those of earlier builds do.
   */
  private boolean isIncomplete(Properties stored) {
    return !wholeJars(stored).isEmpty()
        || location.provenance().values().keySet().stream()
            .map(key -> VALUE + key)
            .anyMatch(input -> input.startsWith(INPUT) && !stored.containsKey(input));
  }

  private Properties read() {
    Properties stored = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      stored.load(in);
    } catch (NoSuchFileException | IllegalArgumentException missingOrDamaged) {
      stored.clear();
    } catch (IOException e) {
      throw location.directory().unusable(e);
    }
    return stored;
  }

  /**
   * Finds the fat jars that an earlier build has recorded together with the Rankmesh in them, and
   * that are still the same. Returns the digest of each without Rankmesh, by its recorded name.
   */
  private Map<String, String> wholeJars(Properties stored) {
    String id = stored.getProperty(ID, "");
    Map<String, String> found = new HashMap<>();
    ProgramDigests own = location.provenance();
    own.wholeJars()
        .orElse(Map.of())
        .forEach((jar, whole) -> {
          String recorded = salted(id, whole);
          String part = salted(id, requireNonNull(own.inputs().get(jar)));
          stored.stringPropertyNames().stream()
              .filter(input -> recorded.equals(stored.get(input)))
              .forEach(input -> found.put(input, part));
        });
    return found;
  }

  private Optional<Change> change() {
    Properties stored = read();
    String id = stored.getProperty(ID, "");
    stored.putAll(wholeJars(stored));
    List<String> changes = changes(stored, content(id));
    if (changes.stream().allMatch(ProvenanceFile::isOnlyAName)) {
      return Optional.empty();
    }
    return Optional.of(
        new Change(
            id.isEmpty() ? "has left no valid " + file : "differs in " + describe(changes, stored),
            "%08x".formatted((int) Digests.of((id + changes).getBytes(UTF_8)))));
  }

  /**
   * Returns the inputs whose digests differ between the stored file and this program: the modified
   * ones, and then those that were added or removed. A jar that was only renamed does not count,
   * nor do those of Rankmesh, which earlier builds have recorded.
   */
  private static List<String> changes(Properties stored, Properties own) {
    return Stream.of(stored, own)
        .flatMap(inputs -> inputs.stringPropertyNames().stream())
        .distinct()
        .filter(input -> !Objects.equals(stored.get(input), own.get(input)))
        .filter(input -> own.containsKey(input) || !isOfMesh(input))
        .filter(input ->
            !input.startsWith(INPUT) || (stored.containsKey(input) && own.containsKey(input)))
        .filter(input -> !isRenamed(input, stored, own) && !isRenamed(input, own, stored))
        .sorted(
            Comparator.<String, Boolean>comparing(
                    input -> !stored.containsKey(input) || !own.containsKey(input))
                .thenComparing(input -> input.startsWith("class "))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private static boolean isOnlyAName(String input) {
    return input.startsWith(VALUE) && !input.startsWith(INPUT);
  }

  private static boolean isOfMesh(String input) {
    return input.startsWith(JAR) && MeshFiles.isJarName(input.substring(JAR.length()));
  }

  private static boolean isRenamed(String input, Properties from, Properties to) {
    return (input.startsWith(JAR) || input.startsWith("shipped "))
        && !to.containsKey(input)
        && to.containsValue(from.get(input));
  }

  /**
   * Lists changed inputs for an error message. Names the captured values that differ, if it can.
   */
  private String describe(List<String> all, Properties stored) {
    List<String> values =
        all.stream()
            .filter(input -> isOnlyAName(input) && stored.containsKey(input))
            .map(input -> location.provenance().values().get(input.substring(VALUE.length())))
            .filter(Objects::nonNull)
            .map(NamedDigest::name)
            .toList();
    List<String> changes =
        all.stream()
            .filter(input -> !isOnlyAName(input))
            .map(input -> input.startsWith(INPUT) ? input.substring(INPUT.length()) : input)
            .flatMap(input ->
                input.equals(ALL_VALUES) && !values.isEmpty() ? values.stream() : Stream.of(input))
            .toList();
    int more = changes.size() - MAX_NAMED_CHANGES;
    return more <= 0
        ? String.join(", ", changes)
        : String.join(", ", changes.subList(0, MAX_NAMED_CHANGES)) + " and " + more + " more";
  }

  private Properties content(String id) {
    Properties content = new Properties();
    content.put(ID, id);
    BiConsumer<String, Object> add = (input, digest) -> content.put(input, salted(id, digest));
    location.provenance().inputs().forEach(add);
    location.provenance().values().forEach((key, value) -> add.accept(VALUE + key, value.digest()));
    return content;
  }

  private static String salted(String id, Object digest) {
    return Long.toHexString(Digests.of((id + digest).getBytes(UTF_8)));
  }
}
