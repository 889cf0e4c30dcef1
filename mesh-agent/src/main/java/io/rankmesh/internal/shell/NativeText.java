package io.rankmesh.internal.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.admin.Environment.Exec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Converts between strings and the bytes of arguments without loss. The JDK replaces bytes that are
 * invalid in the encoding of the locale; this class escapes them as {@link Exec#RAW_BYTE}.
 *
 * <p>A <em>native</em> string stands for its bytes in the encoding of this JVM's locale, and a
 * <em>portable</em> string for its bytes in UTF-8.
 */
public final class NativeText {
  /** The encoding in which the JDK passes arguments and variables to a process. */
  static final Charset LOCALE = Charset.forName(System.getProperty("sun.jnu.encoding"));

  private NativeText() {}

  /** Returns the arguments of this JVM's main method as native strings. Needs {@code /proc}. */
  public static String[] arguments(String[] decoded) {
    List<String> words;
    try {
      words = List.of(Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1).split("\0", -1));
    } catch (IOException e) {
      return decoded;
    }
    int first = words.size() - 1 - decoded.length; // the last word is terminated, too
    String[] exact = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      byte[] bytes = words.get(Math.max(0, first + i)).getBytes(ISO_8859_1);
      if (!new String(bytes, LOCALE).equals(decoded[i])) {
        return decoded; // the arguments came from an argument file, not from the command line
      }
      exact[i] = decode(bytes, LOCALE);
    }
    return exact;
  }

  public static String toPortable(String text) {
    return decode(encode(text, LOCALE), UTF_8);
  }

  public static String fromPortable(String text) {
    return decode(encode(text, UTF_8), LOCALE);
  }

  /** Returns the bytes of a native string. */
  static byte[] bytes(String text) {
    return encode(text, LOCALE);
  }

  /** Returns whether the JDK passes the right bytes of a native string to a process. */
  static boolean isPassedUnchanged(String text) {
    return Arrays.equals(text.getBytes(LOCALE), bytes(text));
  }

  static String decode(byte[] bytes, Charset charset) {
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    CharBuffer valid = CharBuffer.allocate(bytes.length);
    StringBuilder text = new StringBuilder();
    while (rest.hasRemaining()) {
      boolean isInvalid = decoder.reset().decode(rest, valid.clear(), true).isError();
      for (int character : valid.flip().codePoints().toArray()) {
        if (isEscape(character)) { // looks like an escaped byte, so escape its own bytes
          for (byte part : Character.toString(character).getBytes(charset)) {
            text.appendCodePoint(escape(part));
          }
        } else {
          text.appendCodePoint(character);
        }
      }
      if (isInvalid) {
        text.appendCodePoint(escape(rest.get()));
      }
    }
    return text.toString();
  }

  /**
   * Encodes text, and turns escaped bytes back into raw ones. Uses UTF-8 for characters that the
   * charset lacks.
   */
  static byte[] encode(String text, Charset charset) {
    CharsetEncoder encoder = charset.newEncoder();
    if (text.codePoints().noneMatch(NativeText::isEscape) && encoder.canEncode(text)) {
      return text.getBytes(charset);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int character : text.codePoints().toArray()) {
      String one = Character.toString(character);
      if (isEscape(character)) {
        bytes.write(character - Exec.RAW_BYTE);
      } else {
        bytes.writeBytes(one.getBytes(encoder.canEncode(one) ? charset : UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  private static int escape(byte raw) {
    return Exec.RAW_BYTE + Byte.toUnsignedInt(raw);
  }

  private static boolean isEscape(int character) {
    return character >= Exec.RAW_BYTE && character <= Exec.RAW_BYTE + 0xFF;
  }
}
