package io.rankmesh.internal.compute.checkpoint;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.FileSaver;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.testing.SyncedFiles;
import io.rankmesh.topology.Shape;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Each test starts with checkpoints 1 and 2 of two ranks. */
class CheckpointDirectoryTest {
  private static final GraphCodec CODEC = GraphCodec.withoutSystem(CheckpointDirectoryTest.class);

  @TempDir Path root;
  private CheckpointDirectory directory;
  private StagingArea staging;

  @BeforeEach
  void writeTwo() {
    directory = new CheckpointDirectory(root);
    staging = claim(directory);
    commit(staging, 1);
    commit(staging, 2);
  }

  /** Begins the first attempt of a new run. */
  private static StagingArea claim(CheckpointDirectory directory) {
    Claim claim = new Claim(directory, Claim.newRun());
    claim.take(() -> {});
    return begin(claim, 1);
  }

  private static StagingArea begin(Claim claim, int attempt) {
    claim.beginAttempt(attempt);
    return new StagingArea(claim, attempt);
  }

  /** Writes the state of a rank, and a file with the same text. */
  private static List<Entry> write(StagingArea by, long number, int index) {
    String text = number + " of " + index;
    List<Entry> entries = new ArrayList<>(List.of(by.write(number, index, CODEC.serialize(text))));
    entries.addAll(
        by.save(
            number,
            index,
            draft ->
                Files.writeString(
                    Files.createDirectory(draft.resolve("a b")).resolve("%" + index), text)));
    return entries;
  }

  private static Manifest writeAll(StagingArea by, long number) {
    by.begin(number);
    return manifest(by, number, List.of(write(by, number, 0), write(by, number, 1)));
  }

  private static Manifest manifest(StagingArea by, long number, List<List<Entry>> entries) {
    return new Manifest(number, Shape.of(entries.size()), "0, 2", by.merge(number, entries));
  }

  private static void commit(StagingArea by, long number) {
    by.commit(writeAll(by, number));
  }

  private StoredCheckpoint last() {
    return directory
        .openLast(number -> new StoredCheckpoint(directory.path(number), number, CODEC))
        .orElseThrow();
  }

  /** Returns the states of the ranks, after checking that their files agree. */
  private static List<String> read(Checkpoint checkpoint) {
    List<String> states =
        IntStream.range(0, 2).mapToObj(i -> checkpoint.state(i, String.class)).toList();
    for (int i = 0; i < 2; i++) {
      assertThat(checkpoint.file("a b/%" + i)).hasContent(states.get(i));
    }
    return states;
  }

  private List<String> restore() {
    StoredCheckpoint last = last();
    IntStream.range(0, 3).forEach(index -> last.verifyFiles(index, 3));
    try {
      return read(last);
    } finally {
      last.deleteCopies();
    }
  }

  private List<String> readFromOutside() {
    try (Checkpoint latest = Checkpoint.latest(root).orElseThrow()) {
      return read(latest);
    }
  }

  private void assertDamaged(String how) {
    for (ThrowingCallable reader :
        List.<ThrowingCallable>of(this::restore, this::readFromOutside)) {
      assertThatThrownBy(reader)
          .isInstanceOf(CheckpointException.class)
          .hasMessageStartingWith("checkpoint 2 is damaged: ")
          .hasMessageContainingAll(how, "delete " + root.resolve("checkpoint-2"));
    }
  }

  @Test
  @DisplayName(
      "CO-10: a checkpoint counts only when it is committed, even if all files are written")
  void ignoresUncommittedCheckpoints() {
    staging.begin(3);
    write(staging, 3, 1);
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");
    writeAll(claim(directory), 3);
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");

    StagingArea last = claim(directory);
    commit(last, 3);
    last.remove();

    assertThat(root.toFile().list())
        .containsExactlyInAnyOrder(
            "checkpoint-2", "checkpoint-3", "rankmesh-run-" + last.claim().run());
    assertThat(restore()).containsExactly("3 of 0", "3 of 1");
  }

  @Test
  @DisplayName("CO-10: after a claim, an earlier job can neither write nor commit")
  void fencesEarlierWriters() {
    Manifest manifest = writeAll(staging, 3);

    claim(directory);

    String why = "has taken it over";
    assertThatThrownBy(() -> staging.commit(manifest)).hasMessageContaining(why);
    assertThatThrownBy(() -> staging.begin(3)).hasMessageContaining(why);
    assertThatThrownBy(() -> write(staging, 3, 0)).hasMessageContaining(why);
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");
  }

  @Test
  @DisplayName("CO-19: a run that has lost its claim names its successor, and changes nothing")
  void doesNotRetakeALostClaim() throws IOException {
    StagingArea successor = claim(directory);
    Manifest manifest = writeAll(successor, 3);
    Map<Path, Object> before = changeTimes();

    assertThatThrownBy(() -> begin(staging.claim(), 2))
        .hasMessageContainingAll("process " + ProcessHandle.current().pid(), "has taken it over");
    directory.removeOld(9, staging.path());
    staging.remove();

    assertThat(changeTimes()).isEqualTo(before);
    successor.commit(manifest);
  }

  @Test
  @DisplayName("CO-19: of runs that claim a directory at the same time, exactly one keeps it")
  void hasOneOwner() {
    for (int round = 0; round < 50; round++) {
      List<Claim> claims =
          Stream.generate(() -> new Claim(directory, Claim.newRun())).limit(4).toList();
      Phaser start = new Phaser(claims.size());
      Stream<CompletableFuture<?>> takes =
          claims.stream()
              .map(claim ->
                  CompletableFuture.runAsync(
                      () -> {
                        start.arriveAndAwaitAdvance();
                        try {
                          claim.take(() -> {});
                        } catch (CheckpointException e) {
                          assertThat(e).hasMessageContaining("has taken it over");
                        }
                      },
                      task -> new Thread(task).start()));

      get(CompletableFuture.allOf(takes.toArray(CompletableFuture<?>[]::new)));

      assertThat(claims).filteredOn(claim -> Files.exists(claim.path())).hasSize(1);
    }
  }

  @Test
  @DisplayName("CO-10: once an attempt has begun, no earlier one can begin or commit")
  void fencesEarlierAttempts() {
    Manifest ofFirst = writeAll(staging, 3);
    StagingArea third = begin(staging.claim(), 3);
    Manifest ofThird = writeAll(third, 3);

    assertThatThrownBy(() -> begin(staging.claim(), 2)).hasMessageContaining("a later attempt");
    assertThatThrownBy(() -> staging.commit(ofFirst)).hasMessageContaining("a later attempt");
    assertThat(staging.drafts()).doesNotExist();
    third.commit(ofThird);
  }

  @Test
  @DisplayName("CO-10: a claim that races with a writer finds the last checkpoint that it commits")
  void fencesARunningWriter() {
    StagingArea claim = claim(directory);
    for (int round = 0; round < 10; round++) {
      StagingArea earlier = claim;
      CompletableFuture<Void> isWriting = new CompletableFuture<>();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() ->
              LongStream.iterate(last().number() + 1, number -> number + 1)
                  .forEach(number -> {
                    commit(earlier, number);
                    isWriting.complete(null);
                  }));
      get(CompletableFuture.anyOf(isWriting, writer));

      claim = claim(directory);
      long found = last().number();

      assertThatThrownBy(() -> get(writer)).hasMessageContaining("has taken it over");
      assertThat(root.resolve("checkpoint-" + (found + 1))).doesNotExist();
      assertThat(restore()).containsExactly(found + " of 0", found + " of 1");
    }
  }

  @Test
  @DisplayName("CO-11: each missing, truncated, extended or altered file is reported as damage")
  void reportsDamagedFiles() throws IOException {
    for (String name : List.of("manifest", "rank-1", "files/a b/%1")) {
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
    Files.copy(root.resolve("checkpoint-1/rank-1"), last.resolve("rank-1"), REPLACE_EXISTING);
    assertDamaged("rank-1 has the wrong checksum");
    Files.copy(root.resolve("checkpoint-1/rank-0"), last.resolve("rank-0"), REPLACE_EXISTING);
    Files.copy(root.resolve("checkpoint-1/manifest"), last.resolve("manifest"), REPLACE_EXISTING);
    assertDamaged("is that of another checkpoint");
  }

  @Test
  @DisplayName("CO-11: an empty checkpoint is damaged, and deleting it restores the one before it")
  void reportsAnEmptyCheckpoint() throws IOException {
    CheckpointDirectory.delete(directory.path(2));
    Files.createDirectory(directory.path(2));
    assertDamaged("manifest is missing");

    Files.delete(root.resolve("checkpoint-2"));

    assertThat(restore()).containsExactly("1 of 0", "1 of 1");
  }

  @Test
  @DisplayName("CO-11: what can't be read or created is an error")
  void reportsUnusableCheckpoints() throws IOException {
    Path file = Files.createFile(root.resolve("checkpoint-3"));
    assertThatThrownBy(this::restore).hasMessageStartingWith("cannot read " + file);
    assertThatThrownBy(() -> claim(new CheckpointDirectory(file.resolve("below"))))
        .hasMessageStartingWith("cannot use the checkpoint directory " + file);
  }

  @Test
  @DisplayName("CO-11: a rank whose machine lacks the volume names the missing directory")
  void namesAMissingVolume() {
    Path volume = root.resolve("volume");
    Claim ofOtherHost = new Claim(new CheckpointDirectory(volume.resolve("job")), Claim.newRun());

    assertThatThrownBy(ofOtherHost::requireHeld).hasMessageContaining(volume + " does not exist");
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

    StagingArea next = claim(directory);
    LongStream.rangeClosed(3, 5).forEach(number -> commit(next, number));

    assertThat(files).allMatch(Files::exists);
    assertThat(root.resolve("checkpoint-3")).doesNotExist();
  }

  @Test
  @DisplayName("CO-10: all files are on disk before the commit, and the commit before it returns")
  void syncsBeforeAndAfterTheCommit() throws Throwable {
    Path pending = staging.path().resolve("3");

    assertThat(SyncedFiles.in(root, () -> commit(staging, 3)))
        .containsExactly(
            pending.resolve("rank-0"),
            staging.drafts().resolve("3-0/a b/%0"),
            pending.resolve("files"),
            pending.resolve("files/a b"),
            pending.resolve("rank-1"),
            staging.drafts().resolve("3-1/a b/%1"),
            pending.resolve("files"),
            pending.resolve("files/a b"),
            pending.resolve("manifest"),
            pending,
            root);
  }

  @Test
  @DisplayName(
      "SY-10: a checkpoint is no more open to others than its directory, whatever the umask")
  void isAsPrivateAsItsDirectory() throws IOException {
    staging.begin(3);
    staging.save(
        3,
        0,
        draft ->
            Files.setPosixFilePermissions(
                Files.createFile(draft.resolve("open")),
                PosixFilePermissions.fromString("rw-rw-rw-")));

    try (Stream<Path> entries = Files.walk(root)) {
      for (Path entry : entries.toList()) {
        assertThat(Files.getPosixFilePermissions(entry))
            .as("%s", entry)
            .isSubsetOf(Files.getPosixFilePermissions(root));
      }
    }
  }

  @Test
  @DisplayName("CO-10: a state that takes several writes and reads is restored intact")
  void restoresALargeState() {
    byte[] state = new byte[600_001];
    new Random(1).nextBytes(state);
    staging.begin(3);
    staging.commit(
        manifest(staging, 3, List.of(List.of(staging.write(3, 0, CODEC.serialize(state))))));

    assertThat(Arrays.mismatch(last().state(0, byte[].class), state)).isEqualTo(-1);
  }

  @Test
  @DisplayName("CO-10: a library that creates missing directories does not undo a takeover")
  void staysFencedWhenALibraryCreatesDirectories() {
    staging.begin(3);
    FileSaver library =
        draft -> {
          Files.writeString(draft.resolve("first"), "lost in the takeover");
          claim(directory);
          Files.writeString(Files.createDirectories(draft).resolve("second"), "half");
        };

    assertThatThrownBy(() -> staging.save(3, 0, library)).hasMessageContaining("taken it over");
    assertThatThrownBy(() -> staging.begin(4)).hasMessageContaining("taken it over");
  }

  @Test
  @DisplayName("CO-10: files that would not be saved as they are, are refused")
  void refusesLinksAndFilesOfTheSameName() {
    staging.begin(3);
    FileSaver sameName = draft -> Files.createFile(draft.resolve("model"));
    List<List<Entry>> both = List.of(staging.save(3, 0, sameName), staging.save(3, 1, sameName));

    assertThatThrownBy(() -> staging.merge(3, both))
        .hasMessageContainingAll("files/model", "0 and 1");
    assertThatThrownBy(() ->
            staging.save(3, 2, draft -> Files.createSymbolicLink(draft.resolve("link"), root)))
        .hasMessageContaining("is a symbolic link");
  }

  @Test
  void leavesThePermissionsOfALinkedFile(@TempDir Path live) throws IOException {
    var readable = PosixFilePermissions.fromString("rw-r--r--");
    Path table = Files.setPosixFilePermissions(Files.createFile(live.resolve("table")), readable);
    staging.begin(3);

    staging.save(3, 0, draft -> Files.createLink(draft.resolve("table"), table));

    assertThat(Files.getPosixFilePermissions(table)).isEqualTo(readable);
  }

  @Test
  @DisplayName("CO-11: a missing directory is damage, even if it was empty")
  void reportsAMissingDirectory() throws IOException {
    staging.begin(3);
    List<Entry> entries = new ArrayList<>(write(staging, 3, 0));
    entries.addAll(staging.save(3, 0, draft -> Files.createDirectory(draft.resolve("empty"))));
    staging.commit(manifest(staging, 3, List.of(entries)));

    Files.delete(directory.path(3).resolve("files/empty"));

    assertThatThrownBy(() -> last().verifyFiles(0, 1)).hasMessageContaining("empty is missing");
  }

  @Test
  @DisplayName("CO-11: a file that was added to the saved ones is an error, unless it is empty")
  void reportsAddedFiles() throws IOException {
    Path added = Files.createFile(directory.path(2).resolve("files/journal"));
    assertThat(restore()).containsExactly("2 of 0", "2 of 1");

    Files.writeString(added, "a later step");

    assertThatThrownBy(this::restore).hasMessageContaining(added + " was added");
  }

  @Test
  @DisplayName("CO-15: a reader keeps its checkpoint while the job deletes it, and leaves no copy")
  void readsADeletedCheckpoint() {
    Path copy;
    try (Checkpoint second = Checkpoint.latest(root).orElseThrow()) {
      commit(staging, 3);
      commit(staging, 4);

      assertThat(directory.path(2)).doesNotExist();
      assertThat(read(second)).containsExactly("2 of 0", "2 of 1");
      assertThat(second.fileNames()).containsExactly("a b/%0", "a b/%1");
      assertThatIllegalArgumentException().isThrownBy(() -> second.file("../rank-0"));
      copy = second.directory();
    }
    assertThat(copy.getParent()).doesNotExist();
  }

  @Test
  @DisplayName(
      "CO-15: a reader deletes the copies of a killed reader, but not those of a living one")
  void deletesAbandonedCopies() throws IOException {
    Path ofKilled = TemporaryFiles.newDirectory("rankmesh-checkpoint-" + Platform.MACHINE + "-");
    Files.createFile(ofKilled.resolve("lock"));
    Files.createFile(Files.createDirectory(ofKilled.resolve("files")).resolve("model"));
    try (Checkpoint living = Checkpoint.latest(root).orElseThrow()) {
      Path copy = living.file("a b/%0");

      readFromOutside();

      assertThat(ofKilled).doesNotExist();
      assertThat(copy).hasContent("2 of 0");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("CO-15: a reader that is closed keeps no file open")
  void closesItsFiles() throws IOException {
    Checkpoint reader = Checkpoint.latest(root).orElseThrow();
    assertThat(openFiles()).isNotEmpty();

    reader.close();

    assertThat(openFiles()).isEmpty();
  }

  private List<File> openFiles() throws IOException {
    List<File> open = new ArrayList<>();
    for (File descriptor : new File("/proc/self/fd").listFiles()) {
      open.add(descriptor.getCanonicalFile());
    }
    Path real = root.toRealPath();
    return open.stream().filter(file -> file.toPath().startsWith(real)).toList();
  }

  @Test
  @DisplayName("CO-15: a reader whose checkpoint is deleted before it is open gets a newer one")
  void opensANewerCheckpoint() {
    Optional<StoredCheckpoint> opened =
        directory.openLast(number -> {
          if (number == 2) {
            commit(staging, 3);
            commit(staging, 4);
          }
          return new StoredCheckpoint(directory.path(number), number, CODEC);
        });

    assertThat(opened.map(Checkpoint::number)).contains(4L);
  }

  @Test
  @DisplayName("CO-15: a reader changes nothing, and refuses a directory that others can write to")
  void onlyReads() throws IOException {
    Map<Path, Object> before = changeTimes();

    readFromOutside();

    assertThat(Checkpoint.latest(root.resolve("missing"))).isEmpty();
    assertThat(changeTimes()).isEqualTo(before);
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThatThrownBy(this::readFromOutside).hasMessageContaining("ALLOW_OTHER_WRITERS");
  }

  private Map<Path, Object> changeTimes() throws IOException {
    Map<Path, Object> times = new HashMap<>();
    for (Path entry : CheckpointDirectory.tree(root)) {
      times.put(entry, Files.getAttribute(entry, "unix:ctime"));
    }
    return times;
  }
}
