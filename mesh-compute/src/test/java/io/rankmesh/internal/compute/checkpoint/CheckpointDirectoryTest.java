package io.rankmesh.internal.compute.checkpoint;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.checkpoint.CheckpointDirectory.Claim;
import io.rankmesh.internal.compute.checkpoint.CheckpointDirectory.Part;
import io.rankmesh.testing.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test starts with checkpoints 1 and 2 of two ranks. */
class CheckpointDirectoryTest {
  @TempDir Path root;
  private CheckpointDirectory directory;
  private String staging;

  @BeforeEach
  void writeTwo() {
    directory = new CheckpointDirectory(root);
    staging = directory.claim(2).staging();
    commit(staging, 1);
    commit(staging, 2);
  }

  private Part write(String by, long number, int index) {
    return directory.write(by, number, index, (number + " of " + index).getBytes(UTF_8));
  }

  private List<Part> writeAll(String by, long number) {
    directory.begin(by, number);
    return List.of(write(by, number, 0), write(by, number, 1));
  }

  private void commit(String by, long number) {
    directory.commit(by, number, writeAll(by, number));
  }

  private List<String> read(Claim claim) {
    return IntStream.range(0, 2)
        .mapToObj(i -> directory.read(claim.number(), i, claim.parts().orElseThrow().get(i)))
        .map(bytes -> new String(bytes, UTF_8))
        .toList();
  }

  private List<String> restore() {
    return read(directory.claim(2));
  }

  private void assertDamaged(String how) {
    assertThatThrownBy(this::restore)
        .isInstanceOf(CheckpointException.class)
        .hasMessageStartingWith("checkpoint 2 is damaged: ")
        .hasMessageContainingAll(how, "delete " + root.resolve("checkpoint-2"));
  }

  @Test
  @DisplayName(
      "CO-10: a checkpoint counts only when it is committed, even if all files are written")
  void ignoresUncommittedCheckpoints() {
    directory.begin(staging, 3);
    write(staging, 3, 1);
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");
    writeAll(directory.claim(2).staging(), 3);
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");

    String last = directory.claim(2).staging();
    commit(last, 3);
    directory.release(last);

    assertThat(root.toFile().list()).containsExactlyInAnyOrder("checkpoint-2", "checkpoint-3");
    assertThat(restore()).containsExactly("3 of 0", "3 of 1");
  }

  @Test
  @DisplayName("CO-10: after a claim, an earlier job can neither write nor commit")
  void fencesEarlierWriters() {
    List<Part> parts = writeAll(staging, 3);

    directory.claim(2);

    String why = "another job has taken over the directory";
    assertThatThrownBy(() -> directory.commit(staging, 3, parts)).hasMessageContaining(why);
    assertThatThrownBy(() -> directory.begin(staging, 3)).hasMessageContaining(why);
    assertThatThrownBy(() -> write(staging, 3, 0)).hasMessageContaining(why);
    assertThatThrownBy(() -> directory.requireShared(staging)).hasMessageContaining("taken it");
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");
  }

  @Test
  @DisplayName("CO-10: a claim that races with a writer finds the last checkpoint that it commits")
  void fencesARunningWriter() {
    Claim claim = directory.claim(2);
    for (int round = 0; round < 10; round++) {
      Claim earlier = claim;
      CompletableFuture<Void> isWriting = new CompletableFuture<>();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () ->
                  LongStream.iterate(earlier.number() + 1, number -> number + 1)
                      .forEach(
                          number -> {
                            commit(earlier.staging(), number);
                            isWriting.complete(null);
                          }));
      get(CompletableFuture.anyOf(isWriting, writer));

      claim = directory.claim(2);

      assertThatThrownBy(() -> get(writer)).hasMessageContaining("another job has taken over");
      assertThat(root.resolve("checkpoint-" + (claim.number() + 1))).doesNotExist();
      assertThat(read(claim)).containsExactly(claim.number() + " of 0", claim.number() + " of 1");
    }
  }

  @Test
  @DisplayName("CO-11: each missing, truncated, extended or altered file is reported as damage")
  void reportsDamagedFiles() throws IOException {
    for (String name : List.of("manifest", "rank-1")) {
      Path file = root.resolve("checkpoint-2").resolve(name);
      byte[] intact = Files.readAllBytes(file);
      for (int i = 0; i < intact.length; i++) {
        byte[] flipped = intact.clone();
        flipped[i] ^= (byte) (1 << i % 8);
        Files.write(file, flipped);
        assertDamaged(file.toString());
        Files.write(file, Arrays.copyOf(intact, i));
        assertDamaged(file.toString());
      }
      Files.write(file, Arrays.copyOf(intact, intact.length + 1));
      assertDamaged(file.toString());
      Files.delete(file);
      assertDamaged(file + " is missing");
      Files.write(file, intact);
    }
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");
  }

  @Test
  @DisplayName("CO-11: files of another rank or checkpoint are reported as damage")
  void reportsMisplacedFiles() throws IOException {
    Path last = root.resolve("checkpoint-2");
    Files.copy(last.resolve("rank-0"), last.resolve("rank-1"), REPLACE_EXISTING);
    assertDamaged("rank-1 has the wrong checksum");
    Files.copy(directory.file(1, 1), last.resolve("rank-1"), REPLACE_EXISTING);
    assertDamaged("rank-1 has the wrong checksum");
    Files.copy(directory.file(1, 0), last.resolve("rank-0"), REPLACE_EXISTING);
    Files.copy(root.resolve("checkpoint-1/manifest"), last.resolve("manifest"), REPLACE_EXISTING);
    assertDamaged("is that of another checkpoint");
  }

  @Test
  @DisplayName("CO-11: an empty checkpoint is damaged, and deleting it restores the one before it")
  void reportsAnEmptyCheckpoint() throws IOException {
    for (String name : List.of("manifest", "rank-0", "rank-1")) {
      Files.delete(root.resolve("checkpoint-2").resolve(name));
    }
    assertDamaged("manifest is missing");

    Files.delete(root.resolve("checkpoint-2"));

    assertThat(restore()).containsExactly("1 of 0", "1 of 1");
  }

  @Test
  @DisplayName("CO-11: another number of ranks, and what can't be read or created, are errors")
  void reportsUnusableCheckpoints() throws IOException {
    assertThatThrownBy(() -> directory.claim(3))
        .hasMessageContaining("was written by a job of size 2, but this job has size 3");

    Path file = Files.createFile(root.resolve("checkpoint-3"));
    assertThatThrownBy(this::restore).hasMessageStartingWith("cannot read " + file);
    assertThatThrownBy(() -> new CheckpointDirectory(file.resolve("below")).claim(2))
        .hasMessageStartingWith("cannot use the checkpoint directory " + file);
  }

  @Test
  @DisplayName("CO-10: files of the user are never deleted, even within an old checkpoint")
  void keepsFilesOfTheUser() throws IOException {
    Path elsewhere = Files.move(root.resolve("checkpoint-2"), root.resolve("checkpoint-2.best"));
    List<Path> files =
        List.of(
            elsewhere.resolve("rank-0"),
            Files.createSymbolicLink(root.resolve("checkpoint-2"), elsewhere),
            Files.createFile(root.resolve("checkpoint-1/notes")),
            Files.createFile(root.resolve("manifest")),
            Files.createDirectory(root.resolve("staging-" + UUID.randomUUID())));

    String next = directory.claim(2).staging();
    LongStream.rangeClosed(3, 5).forEach(number -> commit(next, number));

    assertThat(files).allMatch(Files::exists);
    assertThat(root.resolve("checkpoint-3")).doesNotExist();
  }

  @Test
  @DisplayName("CO-10: all files are on disk before the commit, and the commit before it returns")
  void syncsBeforeAndAfterTheCommit() throws Throwable {
    Path pending = root.resolve(staging).resolve("3");

    assertThat(SyncedFiles.in(root, () -> commit(staging, 3)))
        .containsExactly(
            pending.resolve("rank-0"),
            pending.resolve("rank-1"),
            pending.resolve("manifest"),
            pending,
            root);
  }

  @Test
  @DisplayName(
      "SY-10: a checkpoint is no more open to others than its directory, whatever the umask")
  void isAsPrivateAsItsDirectory() throws IOException {
    try (Stream<Path> entries = Files.walk(root)) {
      for (Path entry : entries.toList()) {
        assertThat(Files.getPosixFilePermissions(entry))
            .as("%s", entry)
            .isSubsetOf(Files.getPosixFilePermissions(root));
      }
    }
  }

  @Test
  @DisplayName(
      "CO-11: a job resumes only from the checkpoint that it has reported, or the next one")
  void acceptsOneUnreportedCheckpoint() {
    Claim claim = directory.claim(2);

    directory.requireLast(1, claim);
    directory.requireLast(2, claim);
    for (long reported : List.of(0L, 3L)) {
      assertThatThrownBy(() -> directory.requireLast(reported, claim))
          .hasMessageContaining("but finds checkpoint 2");
    }
  }

  @Test
  @DisplayName("CO-10: a state that takes several writes and reads is restored intact")
  void restoresALargeState() {
    byte[] state = new byte[600_001];
    new Random(1).nextBytes(state);
    directory.begin(staging, 3);
    Part part = directory.write(staging, 3, 0, state);
    directory.commit(staging, 3, List.of(part));

    assertThat(Arrays.mismatch(directory.read(3, 0, part), state)).isEqualTo(-1);
  }
}
