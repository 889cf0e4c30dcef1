package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializerProvider;
import io.rankmesh.protocol.wire.Variants.Variant;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes and reads the values of fields and elements that have one declared type.
 *
 * <p>If that type can have subtypes, a value is written as {@code [name of its type, value]}. The
 * name is null if it is that of the previous element, or at first that of the declared type.
 */
final class DeclaredType {
  private final JavaType type;
  private final Variants variants;
  private final String ownName;
  private final boolean hasSubtypes;
  private final Map<Class<?>, Variant> byClass = new ConcurrentHashMap<>();
  private final Map<String, Form> byName = new ConcurrentHashMap<>();

  DeclaredType(JavaType type, Variants variants) {
    this.type = type;
    this.variants = variants;
    this.ownName = type.getRawClass().getTypeName();
    this.hasSubtypes =
        type.isArrayType()
            ? !type.getContentType().isPrimitive()
            : !type.isFinal() && !type.isEnumImplType();
  }

  /** Throws IllegalArgumentException if the value can't be sent as this type. */
  Variant variantOf(Object value) {
    Variant variant = byClass.get(value.getClass());
    return variant != null
        ? variant
        : byClass.computeIfAbsent(value.getClass(), key -> variants.of(key, type));
  }

  /** Throws IllegalArgumentException if a peer may not send the named type as this type. */
  Form formNamed(String name) {
    Form form = byName.get(name);
    return form != null ? form : byName.computeIfAbsent(name, key -> variants.named(key, type));
  }

  /** Starts to write or to read one field, or the elements of one container. */
  Sequence sequence() {
    return new Sequence();
  }

  /** Successive values, which may be null. Remembers the name of the previous one's type. */
  final class Sequence {
    private String name = ownName;

    void write(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
      if (value == null) {
        out.writeNull();
        return;
      }
      Variant variant = variantOf(value);
      if (!hasSubtypes) {
        variant.form().write(value, out, provider);
        return;
      }
      out.writeStartArray(value, 2);
      out.writeString(variant.name().equals(name) ? null : variant.name());
      variant.form().write(value, out, provider);
      out.writeEndArray();
      name = variant.name();
    }

    Object read(JsonParser in, DeserializationContext context) throws IOException {
      if (in.hasToken(JsonToken.VALUE_NULL)) {
        return null;
      }
      if (!hasSubtypes) {
        return formNamed(ownName).read(in, context);
      }
      if (!in.hasToken(JsonToken.START_ARRAY)) { // as for a creator that takes all fields as a Map
        return context.readValue(in, type);
      }
      if (in.nextToken() != JsonToken.VALUE_NULL) {
        name = in.getText();
      }
      in.nextToken();
      Object value = formNamed(name).read(in, context);
      if (in.nextToken() != JsonToken.END_ARRAY) {
        context.reportWrongTokenException(type, JsonToken.END_ARRAY, "after a %s", name);
      }
      return value;
    }
  }
}
