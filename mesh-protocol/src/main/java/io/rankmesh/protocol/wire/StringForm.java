package io.rankmesh.protocol.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The form of a string: text, or for a large one {@code [bytes per char, attachment]}. Like the
 * JVM, an attachment uses Latin-1 if it can, and else UTF-16. Converting to UTF-8 and back would
 * need several times the memory of the string. A string that UTF-8 can't represent has the second
 * form too.
 */
final class StringForm implements Form {
  private static final char LAST_LATIN_1 = 0xff;

  @Override
  public void write(Object value, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    String text = (String) value;
    if (!Attachments.attaches(out, text.length()) && !hasUnpairedSurrogate(text)) {
      out.writeString(text);
      return;
    }
    int width = isLatin1(text) ? 1 : Character.BYTES;
    out.writeStartArray(text, 2);
    out.writeNumber(width);
    Attachments.write(
        out,
        (long) width * text.length(),
        () -> width == 1 ? text.getBytes(ISO_8859_1) : utf16(text));
    out.writeEndArray();
  }

  @Override
  public Object read(JsonParser in, DeserializationContext context) throws IOException {
    if (in.hasToken(JsonToken.VALUE_STRING)) {
      return in.getText();
    }
    if (!in.hasToken(JsonToken.START_ARRAY)) {
      return context.handleUnexpectedToken(String.class, in);
    }
    int width = in.nextIntValue(0);
    in.nextToken();
    byte[] data = Attachments.readToCopy(in, context);
    if (width < 1 || width > Character.BYTES || in.nextToken() != JsonToken.END_ARRAY) {
      return context.reportInputMismatch(String.class, "malformed string");
    }
    return width == 1
        ? new String(data, ISO_8859_1)
        : ByteBuffer.wrap(data).asCharBuffer().toString();
  }

  private static boolean hasUnpairedSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (Character.isBmpCodePoint(text.codePointAt(i))) {
          return true;
        }
        i++;
      }
    }
    return false;
  }

  private static boolean isLatin1(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > LAST_LATIN_1) {
        return false;
      }
    }
    return true;
  }

  /** Unlike a Charset, this keeps unpaired surrogates. */
  private static byte[] utf16(String text) {
    ByteBuffer data = ByteBuffer.allocate(Math.multiplyExact(text.length(), Character.BYTES));
    data.asCharBuffer().put(text);
    return data.array();
  }
}
