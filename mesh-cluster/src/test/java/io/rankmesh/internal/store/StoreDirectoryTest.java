package io.rankmesh.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.MeshException;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.testing.SyncedFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files on a real disk, some of them damaged. */
class StoreDirectoryTest {
  private static final List<String> NAMES = List.of("one", "two");

  private static final MeshVersion VERSION = new MeshVersion("0.2.0", 3);

  @TempDir private Path parent;
  private Path path;

  @BeforeEach
  void chooseADirectory() {
    path = parent.resolve("state").resolve("node");
  }

  @Test
  @DisplayName("SA-19: values are read as they were written, also after a new start")
  void valuesSurvive() throws IOException {
    try (StoreDirectory first = open()) {
      assertThat(first.values()).isEmpty();
      put(first, "one", "a");
      put(first, "one", "b");
      put(first, "two", "");
    }
    assertThat(texts()).isEqualTo(Map.of("one", "b", "two", ""));
  }

  @Test
  @DisplayName(
      "SA-19: a value is on disk before it replaces the old one, and then the rename is too")
  void syncsBeforeAndAfterTheRename() throws Throwable {
    try (StoreDirectory store = open()) {
      assertThat(SyncedFiles.in(path, () -> put(store, "one", "a")))
          .containsExactly(path.resolve("one.tmp"), path);
    }
  }

  @Test
  @DisplayName("SY-10: only the user can read a store, which has the secrets of the worlds")
  void isPrivate() throws IOException {
    Files.setPosixFilePermissions(
        Files.createDirectories(path), PosixFilePermissions.fromString("rwxr-xr-x"));

    open().close();

    assertThat(PrivateDirectory.isPrivate(path)).isTrue();
  }

  @Test
  @DisplayName("SA-19: a crash during a write leaves the old value")
  void aTemporaryFileIsIgnored() throws IOException {
    write("old", "old");
    Files.writeString(path.resolve("one.tmp"), "half of a new val");

    assertThat(texts()).isEqualTo(Map.of("one", "old", "two", "old"));
    assertThat(path.resolve("one.tmp")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-19: a power failure between any two file operations leaves old or new values")
  void survivesAPowerFailureAtAnyPoint(boolean hasOldValues) throws IOException {
    for (int operations = 0; operations <= 5; operations++) {
      for (int lostRenames = 0; lostRenames < 8; lostRenames++) {
        path = parent.resolve(operations + "-" + lostRenames);
        if (hasOldValues) {
          write("old", "old");
        }
        FailingDisk disk = new FailingDisk(operations);
        List<String> allowed = List.of("new");
        try (StoreDirectory store = StoreDirectory.open(path, NAMES, VERSION, disk)) {
          NAMES.forEach(name -> store.put(name, bytes("new")));
          store.flush();
        } catch (ClosedChannelException powerFailure) {
          allowed = hasOldValues ? List.of("old", "new") : List.of("none", "new");
        }
        disk.restart(lostRenames);

        for (String name : NAMES) {
          assertThat(texts().getOrDefault(name, "none")).isIn(allowed);
        }
      }
    }
  }

  /** Fails after some operations. Until a directory is forced, any of its renames may be lost. */
  private static final class FailingDisk implements StoreDirectory.Disk {
    private final List<Map.Entry<Path, byte[]>> renames = new ArrayList<>();
    private int operationsLeft;

    FailingDisk(int operations) {
      operationsLeft = operations;
    }

    @Override
    public void replace(Path target, ByteBuffer all) throws IOException {
      count();
      renames.add(Map.entry(target, all.array()));
    }

    @Override
    public void force(Path directory) throws IOException {
      count();
      restart(0);
    }

    private void count() throws IOException {
      if (operationsLeft-- == 0) {
        throw new ClosedChannelException();
      }
    }

    /** Applies the renames whose bits are not set. */
    void restart(int lost) throws IOException {
      for (int i = 0; i < renames.size(); i++) {
        if ((lost >> i & 1) == 0) {
          Files.write(renames.get(i).getKey(), renames.get(i).getValue());
        }
      }
      renames.clear();
    }
  }

  @Test
  @DisplayName("SA-19: a torn, damaged or foreign file is refused, not taken for an unknown value")
  void aDamagedFileIsRefused() throws IOException {
    write("a long value", "b");
    byte[] good = Files.readAllBytes(path.resolve("one"));

    truncate(good.length - 1);
    refuses("one: the file is corrupt (checksum mismatch); move the directory away");
    truncate(7);
    refuses("one: the file is corrupt, or is not a control plane file; move");
    truncate(0);
    refuses("one: the file is corrupt, or is not a control plane file");
    Files.writeString(path.resolve("one"), "#!/bin/sh\necho this is a long enough script");
    refuses("one: the file is corrupt, or is not a control plane file");
    for (int i = 0; i < good.length; i++) {
      byte[] bad = good.clone();
      bad[i] ^= 4;
      Files.write(path.resolve("one"), bad);
      refuses("one: ");
    }
    Files.delete(path.resolve("one"));
    refuses("one: the file is missing; move");

    Files.write(path.resolve("one"), good);
    assertThat(texts()).containsEntry("one", "a long value");
  }

  @Test
  @DisplayName("SY-7: the state of a later protocol is refused, and the error has both versions")
  void aLaterProtocolIsRefused() throws IOException {
    MeshVersion next = new MeshVersion("0.3.0", VERSION.protocol() + 1);
    write("a", "b");
    try (StoreDirectory later = StoreDirectory.open(path, NAMES, next)) {
      assertThat(later.values()).hasSize(2);
      put(later, "one", "c");
    }

    refuses(
        ": the file is from a newer version of Rankmesh: it has protocol 4, and this is mesh 0.2.0"
            + " (protocol 3); use the build of mesh 0.3.0 that wrote it, or a later one");
  }

  @Test
  @DisplayName("SY-15: a store has the files and headers that the baseline can read")
  void theFormatIsFrozen() throws IOException {
    write("abc", "");
    String remedy = "After a rollback, a node would refuse its store. Keep the old format";

    assertThat(HexFormat.of().formatHex(Files.readAllBytes(path.resolve("one"))))
        .as("the magic number, protocol, length, checksum and content. " + remedy)
        .isEqualTo("72616e6b6d657368" + "00000003" + "00000003" + "364b3fb7" + "616263");
    assertThat(path.toFile().list()).as(remedy).contains("complete", "release", "lock");
    assertThat(DiskStore.FILES)
        .as(remedy)
        .hasSize(18)
        .contains("store-id", "mesh-term", "mesh-worlds-0", "mesh-worlds-15");
  }

  @Test
  @DisplayName("SA-19: only one node at a time can use a directory")
  void aSecondUserIsRefused() throws IOException {
    try (StoreDirectory first = open()) {
      assertThat(first.path()).isEqualTo(path);
      refuses(": another process is using the directory; use another directory, or `off`");
    }
    open().close();
  }

  @Test
  @DisplayName("SA-19: other processes still find the directory locked after its files were read")
  @EnabledOnOs(OS.LINUX)
  void keepsTheLockOfTheOperatingSystem() throws IOException {
    try (StoreDirectory _ = open()) {
      List<String> descriptions = new ArrayList<>();
      for (Path descriptor : PrivateDirectory.list(Path.of("/proc/self/fd"), "*")) {
        if (descriptor.toFile().getCanonicalPath().startsWith(path.toRealPath().toString())) {
          descriptions.add(
              Files.readString(Path.of("/proc/self/fdinfo/" + descriptor.getFileName())));
        }
      }

      assertThat(descriptions).anyMatch(text -> text.contains("lock:"));
    }
  }

  @Test
  void aDirectoryThatCannotBeUsedIsRefused() throws IOException {
    path = Files.writeString(parent.resolve("file"), "").resolve("node");
    refuses(": " + parent.resolve("file"));
    path = Path.of("/dev/fd/rankmesh"); // nobody can create it, not even root
    refuses("use another directory, or `off` to store nothing on disk");
  }

  @Test
  @DisplayName("SA-19: values that do not fit on the disk are written when there is room again")
  @EnabledOnOs(OS.LINUX)
  void aFullDiskRecovers() throws IOException {
    try (StoreDirectory store = open()) {
      put(store, "one", "a");
      put(store, "two", "a");
      Path full = Files.createSymbolicLink(path.resolve("one.tmp"), Path.of("/dev/full"));
      store.put("one", bytes("b"));
      store.put("two", bytes("b"));

      assertThatThrownBy(store::flush)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("space");
      Files.delete(full);
      store.flush();
    }
    assertThat(texts()).isEqualTo(Map.of("one", "b", "two", "b"));
  }

  @Test
  @DisplayName("SA-19: a directory that was deleted is created again with all values")
  void aDeletedDirectoryIsCreatedAgain() throws IOException {
    try (StoreDirectory store = open()) {
      put(store, "one", "a");
      put(store, "two", "a");
      deleteDirectory();
      put(store, "one", "b");
    }
    assertThat(texts()).isEqualTo(Map.of("one", "b", "two", "a"));
  }

  @Test
  @DisplayName("SA-19: the remains of a failed write do not corrupt the next value")
  void overwritesTheRemainsOfAFailedWrite() throws IOException {
    try (StoreDirectory store = open()) {
      Files.write(path.resolve("one.tmp"), new byte[100]);
      put(store, "one", "a");
    }

    assertThat(texts()).containsEntry("one", "a");
  }

  private StoreDirectory open() {
    return StoreDirectory.open(path, NAMES, VERSION);
  }

  private void write(String one, String two) throws IOException {
    try (StoreDirectory store = open()) {
      put(store, "one", one);
      put(store, "two", two);
    }
  }

  private static void put(StoreDirectory store, String name, String value) throws IOException {
    store.put(name, bytes(value));
    store.flush();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Map<String, String> texts() {
    try (StoreDirectory store = open()) {
      return store.values().entrySet().stream()
          .collect(
              Collectors.toMap(
                  Map.Entry::getKey, e -> new String(e.getValue(), StandardCharsets.UTF_8)));
    }
  }

  private void refuses(String reason) {
    assertThatThrownBy(this::open)
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("store " + path)
        .hasMessageContaining(reason);
  }

  private void truncate(int length) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.resolve("one").toFile(), "rw")) {
      file.setLength(length);
    }
  }

  private void deleteDirectory() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(path);
  }
}
