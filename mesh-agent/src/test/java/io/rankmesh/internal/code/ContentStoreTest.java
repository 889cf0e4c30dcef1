package io.rankmesh.internal.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ContentStoreTest {
  private static final int MAX_BYTES = 100;

  private final AtomicLong seconds = new AtomicLong(1_000_000);

  @TempDir Path directory;
  private ContentStore store;

  @BeforeEach
  void open() throws IOException {
    store = openStore();
  }

  private ContentStore openStore() throws IOException {
    return ContentStore.open(
        directory.resolve("code"),
        MAX_BYTES,
        () -> Instant.ofEpochSecond(seconds.incrementAndGet()));
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  /** Returns a jar whose content is {@code bytes} times the letter. */
  private CodeJar jar(char letter, int bytes) throws IOException {
    Path file = Files.write(directory.resolve(letter + ".jar"), content(letter, bytes));
    return new CodeJar(letter + ".jar", ContentStore.hash(file), bytes);
  }

  private static byte[] content(char letter, int bytes) {
    byte[] content = new byte[bytes];
    Arrays.fill(content, (byte) letter);
    return content;
  }

  private CodeJar add(char letter, int bytes, CodeJar... inUse) throws IOException {
    CodeJar jar = jar(letter, bytes);
    Set<String> hashes = Arrays.stream(inUse).map(CodeJar::sha256).collect(Collectors.toSet());
    ContentStore.Part part = store.create(jar, hashes);
    part.append(content(letter, bytes / 2));
    part.append(content(letter, bytes - bytes / 2));
    assertThat(part.finish()).isTrue();
    return jar;
  }

  @Test
  @DisplayName("SY-10: other users can't read cached code")
  void isPrivate() throws IOException {
    assertThat(PrivateDirectory.isPrivate(directory.resolve("code"))).isTrue();
  }

  @Test
  void keepsAJarForTheNextProcess() throws IOException {
    CodeJar jar = add('a', 10);

    store.close();
    store = openStore();

    assertThat(store.find(jar))
        .hasValueSatisfying(file -> assertThat(file).hasContent("aaaaaaaaaa"));
  }

  @Test
  @DisplayName("a jar whose content does not have its hash is not kept")
  void doesNotAddAJarWhoseContentDoesNotHaveItsHash() throws IOException {
    CodeJar jar = jar('a', 10);
    ContentStore.Part part = store.create(jar, Set.of());
    part.append(content('b', 10));

    assertThat(part.finish()).isFalse();
    assertThat(store.find(jar)).isEmpty();
  }

  @Test
  void deletesAJarThatWasDamagedOnDisk() throws IOException {
    CodeJar changed = add('a', 10);
    CodeJar truncated = add('b', 10);
    Path changedFile = store.find(changed).orElseThrow();
    Files.write(store.find(truncated).orElseThrow(), new byte[5]);
    store.close();
    Files.write(changedFile, content('x', 10));
    store = openStore();

    assertThat(store.find(changed)).isEmpty();
    assertThat(store.find(truncated)).isEmpty();
    assertThat(changedFile).doesNotExist();
  }

  @Test
  void deletesThePartialJarOfAKilledProcess() throws IOException {
    CodeJar jar = jar('a', 10);
    store.close();
    Path part = Files.write(directory.resolve("code/0/" + jar.sha256() + ".part"), new byte[5]);

    store = openStore();

    assertThat(part).doesNotExist();
  }

  private Path runningProgram() throws IOException {
    CodeJar file = add('a', 10);
    return RankDirectory.create(
            new ProcIncarnation(ProcId.parse("train[0]"), 1),
            List.of(file),
            List.of(store.find(file).orElseThrow()),
            List.of(directory.resolve("ranks")),
            Instant.parse("2027-01-01T00:00:00Z"))
        .path();
  }

  @Test
  @DisplayName("the least recently used jars are deleted first, and none of a running proc")
  void deletesTheLeastRecentlyUsedJarsThatAreNotInUse() throws IOException {
    CodeJar inUse = add('a', 30);
    CodeJar oldest = add('b', 30);
    CodeJar usedAgain = add('c', 30);
    CodeJar recent = add('d', 10);
    store.find(usedAgain);

    add('e', 40, inUse);

    assertThat(store.find(inUse)).isPresent();
    assertThat(store.find(oldest)).isEmpty();
    assertThat(store.find(usedAgain)).isPresent();
    assertThat(store.find(recent)).isEmpty();
  }

  @Test
  void refusesAJarThatFitsOnlyWithoutJarsInUse() throws IOException {
    CodeJar inUse = add('a', 60);
    CodeJar other = add('b', 10);

    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> add('c', 50, inUse))
        .withMessageContaining("no room for its 50 bytes")
        .withMessageContaining("mesh.code.cache-size (currently 100 bytes)");
    assertThat(store.find(other)).isPresent();
  }

  @Test
  void leavesHalfOfTheFreeSpaceToOthers() throws IOException {
    CodeJar jar = new CodeJar("a.jar", "a".repeat(64), directory.toFile().getUsableSpace() / 4 * 3);

    try (ContentStore unlimited =
        ContentStore.open(directory.resolve("other"), Long.MAX_VALUE, Instant::now)) {
      assertThatExceptionOfType(IOException.class)
          .isThrownBy(() -> unlimited.create(jar, Set.of()))
          .withMessageContaining("free or enlarge the disk");
    }
  }

  @Test
  void aStoreSharesTheJarsOfAnotherAndKeepsThem() throws IOException {
    CodeJar jar = add('a', 60);

    try (ContentStore second = openStore()) {
      assertThat(second.find(jar)).isEmpty();
      assertThat(second.share(jar, Set.of())).isTrue();
      add('b', 60);

      assertThat(store.find(jar)).isEmpty();
      assertThat(second.find(jar)).isPresent();
    }
  }

  @Test
  void readsPieces() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "0123456789");

    assertThat(ContentStore.read(file, 2, 4)).asString().isEqualTo("2345");
    assertThat(ContentStore.read(file, 8, 4)).asString().isEqualTo("89");
    assertThat(ContentStore.read(file, 10, 4)).isEmpty();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  @DisplayName("SY-10: a deleted store is created again, private and for one node only")
  void createsADeletedStoreAgain() throws IOException {
    add('a', 10);
    ProgramFiles.delete(directory.resolve("code"));

    CodeJar jar = add('a', 10);

    assertThat(store.find(jar)).isPresent();
    assertThat(PrivateDirectory.isPrivate(directory.resolve("code"))).isTrue();
    try (ContentStore other = openStore()) {
      assertThat(other.find(jar)).isEmpty();
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  @DisplayName(
      "SY-10: nothing is loaded from a directory that others have put in the store's place")
  void refusesAReplacedDirectory() throws IOException {
    CodeJar jar = add('a', 10);
    Path file = store.find(jar).orElseThrow();
    ProgramFiles.delete(directory.resolve("code"));
    Files.createFile(Files.createDirectories(file.getParent()).resolve("lock"));
    Files.write(file, content('x', 10));
    directory.resolve("code").toFile().setWritable(true, false);

    assertThatIOException()
        .isThrownBy(() -> store.find(jar))
        .withMessageContaining("writable by other users");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void keepsTheFilesOfRunningProgramsIfOnlyItsLockIsDeleted() throws IOException {
    Path file = store.find(add('a', 10)).orElseThrow();
    Path running = runningProgram();
    Files.delete(file.resolveSibling("lock"));

    add('b', 10);

    assertThat(running).isNotEmptyDirectory();
    assertThat(file.resolveSibling("lock")).exists();
  }

  @Test
  void rejectsAJarThatWasTruncatedAfterItsCheck() throws IOException {
    CodeJar jar = add('a', 10);
    Files.write(store.find(jar).orElseThrow(), content('a', 5));

    assertThat(store.find(jar)).isEmpty();
  }

  @Test
  void rejectsADamagedJarOfAnotherStore() throws IOException {
    CodeJar jar = add('a', 10);
    Files.write(store.find(jar).orElseThrow(), content('x', 10));

    try (ContentStore second = openStore()) {
      assertThat(second.share(jar, Set.of())).isFalse();
    }
  }

  @Test
  void rejectsADamagedCopyOfAJarThatItHasChecked() throws IOException {
    CodeJar jar = add('a', 10);
    Path copy = Files.write(directory.resolve("copy"), content('x', 10));

    assertThatIOException()
        .isThrownBy(() -> store.add(jar, copy, Set.of()))
        .withMessageContaining("is damaged");
  }
}
