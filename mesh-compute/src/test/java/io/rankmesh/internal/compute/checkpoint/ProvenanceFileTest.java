package io.rankmesh.internal.compute.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProvenanceFileTest {
  private static final Map<String, String> FIRST = Map.of("class A", "1", "jar a-1.jar", "secret");
  private static final Map<String, String> FIXED = Map.of("class A", "2", "jar a-1.jar", "secret");

  @TempDir Path directory;

  private ProvenanceFile of(Map<String, String> program, String... accepted) {
    return new ProvenanceFile(
        new CheckpointLocation(
            directory.toString(),
            List.of(),
            new ProgramDigests(program, Map.of(), Optional.empty()),
            List.of(accepted)));
  }

  private Claim claim() {
    Claim claim = new Claim(new CheckpointDirectory(directory), Claim.newRun());
    claim.take(() -> {});
    return claim;
  }

  private static String refusal(ProvenanceFile file) {
    CheckpointException refusal =
        catchThrowableOfType(CheckpointException.class, () -> file.check(true));
    return Objects.requireNonNull(refusal, "it has not refused").getMessage();
  }

  private static String code(String refusal) {
    return refusal.replaceFirst(".*MESH_ACCEPT_CHANGE=(\\w+).*", "$1");
  }

  @Test
  @DisplayName(
      "CO-22: a change is named, and its code accepts that change once, when the program stores work")
  void acceptsAChangeOnce() {
    of(FIRST).record(claim());
    String refusal = refusal(of(FIXED));
    String code = code(refusal);
    assertThat(refusal).contains("class A").doesNotContain("a-1.jar");
    refusal(of(Map.of("class A", "2", "jar a-1.jar", "other"), code));

    of(FIXED, code).check(true);
    of(FIRST).check(true);
    of(FIXED, code).record(claim());

    of(FIXED).check(true);
    refusal(of(FIRST, code));
  }

  @Test
  void letsAnyProgramUseADirectoryWithoutWork() {
    of(FIRST).check(false);

    of(FIXED).record(claim());

    assertThat(catchThrowableOfType(CheckpointException.class, () -> of(FIRST).record(claim())))
        .isNotNull();
  }

  @Test
  void refusesWorkWithoutARecord() {
    ProvenanceFile accepted = of(FIRST, code(refusal(of(FIRST))));
    accepted.check(true);
    accepted.record(claim());

    of(FIRST).check(true);
  }

  @Test
  void ignoresTheNameOfAJarAndStoresOnlySaltedDigests() throws IOException {
    of(FIRST).record(claim());

    of(Map.of("class A", "1", "jar a-2.jar", "secret")).check(true);
    Path file = directory.resolve("provenance");
    List<String> digests =
        Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).toList();
    Files.delete(file);
    of(FIRST).record(claim());

    assertThat(Files.readString(file)).doesNotContain("secret").doesNotContain(digests);
  }

  @Test
  @DisplayName("CO-22: a renamed variable is a change, unlike a renamed jar")
  void refusesARenamedVariable() {
    of(Map.of("variable A", "1")).record(claim());

    assertThat(refusal(of(Map.of("variable B", "1")))).contains("variable A", "variable B");
  }

  @Test
  @DisplayName("CO-22: files that have swapped their contents are not taken for renamed ones")
  void refusesSwappedFiles() {
    of(Map.of("shipped a", "1", "shipped b", "2")).record(claim());

    assertThat(refusal(of(Map.of("shipped a", "2", "shipped b", "1"))))
        .contains("shipped a", "shipped b");
  }

  @Test
  @DisplayName("CO-22: a jar with a new name and new contents is not taken for a renamed one")
  void refusesAnUpgradedJar() {
    of(Map.of("jar a-1.jar", "1")).record(claim());

    assertThat(refusal(of(Map.of("jar a-2.jar", "2")))).contains("a-1.jar", "a-2.jar");
  }

  @Test
  @DisplayName("CO-22: the jars of Rankmesh that an earlier build has recorded are no change")
  void ignoresRecordedJarsOfTheMesh() {
    of(Map.of("jar mesh.jar", "1", "jar lz4-java-1.16.0.jar", "2", "jar mesh-tools.jar", "3"))
        .record(claim());

    of(Map.of("jar mesh-tools.jar", "3")).check(true);
    assertThat(refusal(of(Map.of()))).contains("differs in jar mesh-tools.jar.");
  }

  @Test
  @DisplayName("CO-22: a jar of the user counts, even if it is named like a library of Rankmesh")
  void comparesAJarWithTheNameOfALibrary() {
    of(Map.of("jar config-1.0.jar", "1")).record(claim());

    refusal(of(Map.of("jar config-1.0.jar", "2")));
    refusal(of(Map.of("jar config-1.1.jar", "2")));
  }

  @Test
  @DisplayName("CO-22: a fat jar that was recorded whole resumes, and can be upgraded from then on")
  void rewritesTheRecordOfAFatJar() {
    of(Map.of("jar app.jar", "whole")).record(claim());
    refusal(ofFatJar(/* withoutMesh= */ "edited", /* whole= */ "other"));

    ofFatJar(/* withoutMesh= */ "own", /* whole= */ "whole").record(claim());

    ofFatJar(/* withoutMesh= */ "own", /* whole= */ "upgraded").check(true);
    refusal(ofFatJar(/* withoutMesh= */ "edited", /* whole= */ "other"));
  }

  private ProvenanceFile ofFatJar(String withoutMesh, String whole) {
    var digests =
        new ProgramDigests(
            Map.of("jar app.jar", withoutMesh),
            Map.of(),
            Optional.of(Map.of("jar app.jar", whole)));
    return new ProvenanceFile(
        CheckpointLocation.of(directory, List.of(), List.of()).withProvenance(digests));
  }
}
