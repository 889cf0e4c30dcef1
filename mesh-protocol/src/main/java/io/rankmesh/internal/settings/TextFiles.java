package io.rankmesh.internal.settings;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Decodes the text files that people write. They must be UTF-8. */
public final class TextFiles {
  static final String BYTE_ORDER_MARK = "\uFEFF";

  private TextFiles() {}

  /**
   * Returns the text of a file, without a byte order mark.
   *
   * @throws IllegalArgumentException if it has another encoding; the message names the file
   */
  public static String read(Path file) throws IOException {
    return decode(file.toString(), Files.readAllBytes(file));
  }

  static String decode(String file, byte[] bytes) {
    String text;
    try {
      text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw notUtf8(file);
    }
    if (text.contains("\0")) { // valid UTF-8, but no text
      throw notUtf8(file);
    }
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  private static IllegalArgumentException notUtf8(String file) {
    return new IllegalArgumentException(
        file
            + ": the file's encoding is not UTF-8; save it as UTF-8, not as Windows-1252 or UTF-16");
  }
}
