package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes a null field of a type such as Optional. Jackson writes the empty value of these types as
 * null too, so a CBOR tag tells the two apart.
 */
final class TaggedNull extends JsonSerializer<Object> {
  /** Just below the tags of the {@link CollectionForms}. */
  private static final int TAG = 27_999;

  @Override
  public void serialize(@Nullable Object value, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    if (out instanceof CBORGenerator cbor) {
      cbor.writeTag(TAG);
    }
    out.writeNull();
  }

  /** Reads a tagged null as null, and leaves all else to Jackson. */
  static final class Reader extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    Reader(JsonDeserializer<?> jacksons) {
      super(jacksons);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> jacksons) {
      return new Reader(jacksons);
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context)
        throws JsonMappingException {
      return context.getParser() instanceof CBORParser in
              && in.hasToken(JsonToken.VALUE_NULL)
              && in.getCurrentTag() == TAG
          ? null
          : _delegatee.getNullValue(context);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
      return _delegatee.getAbsentValue(context);
    }
  }
}
