package io.rankmesh.http;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;
import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.settings.TextFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

/**
 * The token of a server, in a file that other users cannot read.
 *
 * <p>By default, a token is valid for one run of one server, because an open page keeps sending it
 * after the server has stopped, and another user may then listen on the port.
 */
final class TokenFile implements AutoCloseable {
  private static final int MIN_LENGTH = 16;
  private static final String BEARER_TOKEN = "[A-Za-z0-9._~+/-]+=*"; // RFC 6750
  private static final int RANDOM_BYTES = 32;

  private final Path path;
  private final boolean isTemporary;
  private final String token;
  private boolean isClosed;

  private TokenFile(Path path, boolean isTemporary) throws IOException {
    this.path = path;
    this.isTemporary = isTemporary;
    this.token = TextFiles.read(path).strip();
    if (token.length() < MIN_LENGTH || !token.matches(BEARER_TOKEN)) {
      throw invalid(
          "%s must contain at least %s hex or Base64 characters on one line; delete it to get a random token"
              .formatted(path, MIN_LENGTH));
    }
    if (isOpenToOthers(path.toRealPath())) {
      throw invalid(path + " is accessible to all users; run `chmod o-rw " + path + "`");
    }
  }

  /**
   * Reads the token. Creates a random one if the file does not exist.
   *
   * @param configured empty for a temporary file
   * @throws IllegalArgumentException if the file can't be used; the message names the setting
   */
  static TokenFile open(Optional<Path> configured) {
    try {
      return configured.isPresent()
          ? new TokenFile(createIfAbsent(configured.get().toAbsolutePath()), false)
          : new TokenFile(createIn(TemporaryFiles.root()), true);
    } catch (IOException e) {
      String file = configured.map(Path::toString).orElse("a temporary file");
      throw invalid("cannot read or create " + file + ": " + e + "; choose another file");
    }
  }

  private static Path createIfAbsent(Path file) throws IOException {
    if (!Files.exists(file)) {
      Path complete = createIn(requireNonNull(file.getParent()));
      try {
        Files.createLink(file, complete); // atomic, and unlike a move, it never replaces a file
      } catch (FileAlreadyExistsException e) {
        // Another node has just created the file. Both use its token.
      } finally {
        Files.delete(complete);
      }
    }
    return file;
  }

  private static Path createIn(Path directory) throws IOException {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    Path file = Files.createTempFile(directory, "rankmesh-", ".token"); // only the user has access
    FileErrors.naming(file, () -> Files.writeString(file, HexFormat.of().formatHex(random) + "\n"));
    return file;
  }

  private static boolean isOpenToOthers(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return false;
    }
    for (Path parent = file.getParent(); parent != null; parent = parent.getParent()) {
      if (!Files.getPosixFilePermissions(parent).contains(OTHERS_EXECUTE)) {
        return false;
      }
    }
    return !Collections.disjoint(
        Files.getPosixFilePermissions(file), Set.of(OTHERS_READ, OTHERS_WRITE));
  }

  private static IllegalArgumentException invalid(String why) {
    return HttpSettings.invalid("token-file", why);
  }

  Path path() {
    return path;
  }

  String token() {
    return token;
  }

  /** Writes a temporary file again if it was deleted. */
  synchronized void restore() {
    if (isTemporary && !isClosed && Files.notExists(path)) {
      try {
        Path copy = TemporaryFiles.newFile("rankmesh-", ".token");
        try {
          Files.move(Files.writeString(copy, token + "\n"), path);
        } finally {
          Files.deleteIfExists(copy);
        }
      } catch (IOException e) {
        // The token stays valid, and the next call tries again.
      }
    }
  }

  /** Deletes a temporary file. If that fails, the file is harmless: no server accepts its token. */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (isTemporary) {
      path.toFile().delete();
    }
  }
}
