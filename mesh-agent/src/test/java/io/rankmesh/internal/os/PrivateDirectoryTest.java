package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivateDirectoryTest {
  @Test
  @DisplayName("SY-13: without a working lock, a directory is claimed only after its holder's exit")
  void respectsARunningHolder(@TempDir Path directory) throws IOException {
    Process holder = new ProcessBuilder("sleep", "600").start();
    try {
      Files.writeString(directory.resolve("lock"), Processes.identityOf(holder.toHandle()));

      assertThat(PrivateDirectory.claim(directory)).isEmpty();
      assertThat(Processes.isHidden(Processes.identityOf(holder.toHandle()))).isFalse();
      assertThat(Processes.isHidden("17 4711 pid:[1]")).isTrue();
    } finally {
      Processes.await(holder.destroyForcibly());
    }
    PrivateDirectory.claim(directory).orElseThrow().close();
    assertThat(directory.resolve("lock")).hasContent(Processes.identityOf(ProcessHandle.current()));
  }

  @Test
  @DisplayName("SY-10: an existing directory for state or code is closed to other users")
  void closesAnExistingDirectory(@TempDir Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

    PrivateDirectory.create(directory);

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rwx-w----", "rwx----w-"})
  @DisplayName(
      "SY-10: a directory that others can write to is refused, because they may have done so")
  void refusesOtherWriters(String permissions, @TempDir Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));

    assertThatIOException().isThrownBy(() -> PrivateDirectory.create(directory));
  }

  @Test
  @DisplayName("SY-10: a directory of another user is refused, even behind a link of this user")
  void refusesAnotherOwner(@TempDir Path directory) throws IOException {
    assumeTrue(PrivateDirectory.user().equals("root"), "only root can give a directory away");
    Path foreign = Files.setAttribute(Files.createTempDirectory(directory, ""), "unix:uid", 65534);
    Path link = Files.createSymbolicLink(directory.resolve("link"), foreign);

    assertThat(PrivateDirectory.isPrivate(foreign)).isFalse();
    assertThat(PrivateDirectory.createOrCheck(foreign)).isFalse();
    assertThat(PrivateDirectory.createOrCheck(link)).isFalse();
  }

  @Test
  @DisplayName("SY-10: a link of another user is refused, wherever it points at the moment")
  void refusesAForeignLink(@TempDir Path directory) throws IOException {
    assumeTrue(PrivateDirectory.user().equals("root"), "only root can give a link away");
    Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
    Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);

    assertThatIOException()
        .isThrownBy(() -> PrivateDirectory.create(link))
        .withMessageContaining("other users");
  }

  @Test
  @DisplayName(
      "SY-10: a deleted temporary directory is created again, unless another user was first")
  void createsATemporaryDirectoryAgain(@TempDir Path shared) throws IOException {
    Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path directory = PrivateDirectory.createUnlessTaken(shared.resolve("tmp"));
    assertThat(PrivateDirectory.isPrivate(directory)).isTrue();

    assumeTrue(PrivateDirectory.user().equals("root"), "only root can give a directory away");
    Files.setAttribute(directory, "unix:uid", 65534);
    assertThatIOException()
        .isThrownBy(() -> PrivateDirectory.createUnlessTaken(directory))
        .withMessageContaining("another user");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rwxr-----", "rwx--x---", "rwx---r--", "rwx-----x"})
  @DisplayName("SY-10: a directory that others can list or enter is not private")
  void isNotPrivateWithOtherReaders(String permissions, @TempDir Path directory)
      throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));

    assertThat(PrivateDirectory.isPrivate(directory)).isFalse();
  }
}
