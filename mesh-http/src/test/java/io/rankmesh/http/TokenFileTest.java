package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokenFileTest {
  @Test
  void aDeletedTemporaryFileIsRestoredUntilItIsClosed() throws IOException {
    TokenFile file = TokenFile.open(Optional.empty());
    Files.delete(file.path());
    file.restore();
    assertThat(file.path()).hasContent(file.token());
    assertThat(Files.getPosixFilePermissions(file.path()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    file.close();
    file.restore();
    assertThat(file.path()).doesNotExist();
  }
}
