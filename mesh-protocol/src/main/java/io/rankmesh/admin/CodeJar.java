package io.rankmesh.admin;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.regex.Pattern;

/**
 * A jar that procs need, or a file of a program, identified by its content.
 *
 * @param name file name at the sender. A directory is shipped as a jar, and its name ends with a
 *     slash.
 * @param sha256 SHA-256 hash of the content, as 64 lowercase hexadecimal digits
 * @param bytes size of the content
 */
@JsonTypeName("code-jar")
public record CodeJar(String name, String sha256, long bytes) {
  private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");
  private static final String EMPTY =
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

  public CodeJar {
    if (!SHA_256.matcher(sha256).matches()) {
      throw new IllegalArgumentException("sha256 must be 64 hexadecimal digits, was " + sha256);
    }
    if (bytes < 0 || (bytes == 0 && !sha256.equals(EMPTY))) {
      throw new IllegalArgumentException(name + " with this hash can't have " + bytes + " bytes");
    }
  }
}
