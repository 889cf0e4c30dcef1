package io.rankmesh.cli.output;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Describes I/O errors for users. The messages of some exceptions are only a path. */
final class FileErrors {
  private FileErrors() {}

  /** Returns the cause as the operating system words it, without a path. */
  static String reason(IOException error) {
    if (error instanceof AccessDeniedException) {
      return "Permission denied";
    } else if (error instanceof NoSuchFileException) {
      return "No such file or directory";
    } else if (error instanceof FileAlreadyExistsException) {
      return "File exists";
    }
    String reason =
        error instanceof FileSystemException onFile ? onFile.getReason() : error.getMessage();
    return Objects.requireNonNullElse(reason, error.toString());
  }
}
