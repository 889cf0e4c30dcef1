package io.rankmesh.internal.error;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Gives the errors of files both a path and a reason. The JDK's message has only the path for a
 * missing file or permission, and only the reason for a full disk.
 */
public final class FileErrors {
  /** Reads or writes a file. */
  public interface Access {
    void run() throws IOException;
  }

  private FileErrors() {}

  /** Accesses a file, and adds its path to an error that has none. */
  public static void naming(Path file, Access access) throws IOException {
    try {
      access.run();
    } catch (FileSystemException named) {
      throw named;
    } catch (IOException e) {
      FileSystemException named = new FileSystemException(file.toString(), null, reason(e));
      named.initCause(e);
      throw named;
    }
  }

  /** Returns the cause as the operating system words it, without a path. */
  public static String reason(IOException error) {
    String given =
        error instanceof FileSystemException onFile ? onFile.getReason() : error.getMessage();
    return Objects.requireNonNullElseGet(given, () -> reasonOfType(error));
  }

  private static String reasonOfType(IOException error) {
    return switch (error) {
      case AccessDeniedException _ -> "Permission denied";
      case NoSuchFileException _ -> "No such file or directory";
      case FileAlreadyExistsException _ -> "File exists";
      case NotDirectoryException _ -> "Not a directory";
      case DirectoryNotEmptyException _ -> "Directory not empty";
      default -> error.getClass().getName();
    };
  }
}
