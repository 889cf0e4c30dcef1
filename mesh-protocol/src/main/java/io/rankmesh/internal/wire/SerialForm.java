package io.rankmesh.internal.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what the JDK tells only through the documented serial form of a class. It writes one
 * object, with null for all that this refers to. Nothing is ever deserialized.
 */
final class SerialForm extends ObjectOutputStream {
  private final Object subject;
  private @Nullable Object firstReference;

  private SerialForm(Object subject, ByteArrayOutputStream bytes) throws IOException {
    super(bytes);
    this.subject = subject;
    enableReplaceObject(true);
  }

  /**
   * Returns what one of the views of {@link java.util.Collections} wraps. For an immutable
   * collection or an EnumSet, that is a stand-in and no collection.
   */
  static Object behind(Object view) throws IOException {
    try (SerialForm form = new SerialForm(view, new ByteArrayOutputStream(512))) {
      form.writeObject(view);
      return form.firstReference == null ? "" : form.firstReference;
    }
  }

  /** Returns the flags with which a pattern was compiled. Its flags() also has the inline ones. */
  static int flags(Pattern pattern) throws IOException {
    if (!pattern.pattern().contains("(?")) {
      return pattern.flags();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (SerialForm form = new SerialForm(pattern, bytes)) {
      form.writeObject(pattern);
    }
    // The form ends with the flags, and one byte for the text, which is null here.
    return ByteBuffer.wrap(bytes.toByteArray()).getInt(bytes.size() - 1 - Integer.BYTES);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a view equals what it wraps
  protected @Nullable Object replaceObject(Object object) {
    if (object == subject) {
      return object;
    }
    if (firstReference == null) {
      firstReference = object;
    }
    return null;
  }
}
