package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.DeserializerFactory;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerFactory;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the sender what a receiver with the same classes and settings would do. */
final class ValueReceiver {
  /** The output of a value that is only written to be read again. */
  private static final class Trial extends ByteArrayOutputStream {}

  /** How the class of the values in a slot is written and read. */
  record TypeIds(TypeSerializer writer, TypeDeserializer reader) {}

  private final ObjectMapper mapper;

  ValueReceiver(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Returns whether a serializer or deserializer is Jackson's or ours, not the application's. */
  static boolean isStandard(Object part) {
    String name = part.getClass().getName();
    return name.startsWith("com.fasterxml.jackson.databind.")
        || name.startsWith("com.fasterxml.jackson.datatype.jdk8.")
        || name.startsWith("com.fasterxml.jackson.datatype.jsr310.")
        || part.getClass().getPackageName().equals(ValueReceiver.class.getPackageName());
  }

  private DefaultDeserializationContext context() {
    return ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createDummyInstance(mapper.getDeserializationConfig());
  }

  /** Returns the deserializer of a type, or throws why there is none. */
  JsonDeserializer<Object> reader(JavaType type) throws JsonMappingException {
    DefaultDeserializationContext context = context();
    try {
      return context.findContextualValueDeserializer(type, null);
    } catch (IllegalArgumentException e) {
      throw JsonMappingException.from(context, e.getMessage());
    }
  }

  Optional<JsonDeserializer<Object>> findReader(JavaType type) {
    try {
      return Optional.of(reader(type));
    } catch (JsonMappingException e) {
      return Optional.empty();
    }
  }

  Optional<KeyDeserializer> keyReader(JavaType key) {
    try {
      return Optional.ofNullable(context().findKeyDeserializer(key, null));
    } catch (JsonMappingException e) {
      return Optional.empty();
    }
  }

  /** Returns all parameters of a constructor. Its deserializer hides the ignored ones. */
  List<SettableBeanProperty> parameters(ValueInstantiator creator) {
    return creator.canCreateFromObjectWith()
        ? List.of(creator.getFromObjectArguments(mapper.getDeserializationConfig()))
        : List.of();
  }

  /** Returns an object as the receiver creates it, before it is filled. */
  Object create(ValueInstantiator creator) throws JsonMappingException {
    try {
      return creator.createUsingDefault(context());
    } catch (IOException e) {
      throw JsonMappingException.fromUnexpectedIOE(e);
    }
  }

  /** Returns how the values of a slot name their class, or empty if they don't. */
  Optional<TypeIds> typeIds(Slot slot, BeanProperty property) throws JsonMappingException {
    SerializationConfig writing = mapper.getSerializationConfig();
    DeserializationConfig reading = mapper.getDeserializationConfig();
    BeanSerializerFactory writers = BeanSerializerFactory.instance;
    DeserializerFactory factory = context().getFactory();
    AnnotatedMember field = property.getMember();
    JavaType type = slot.declared();
    TypeSerializer writer;
    TypeDeserializer reader;
    if (slot.isField() && factory instanceof BasicDeserializerFactory readers) {
      writer = writers.findPropertyTypeSerializer(type, writing, field);
      reader = readers.findPropertyTypeDeserializer(reading, type, field);
    } else if (slot.container().isPresent()
        && factory instanceof BasicDeserializerFactory readers) {
      writer = writers.findPropertyContentTypeSerializer(slot.container().get(), writing, field);
      reader = readers.findPropertyContentTypeDeserializer(reading, slot.container().get(), field);
    } else {
      writer = writers.createTypeSerializer(writing, type);
      reader = factory.findTypeDeserializer(reading, type);
    }
    return writer == null || reader == null
        ? Optional.empty()
        : Optional.of(new TypeIds(writer, reader));
  }

  /** Returns whether the receiver finds a class by the name that the sender writes for it. */
  boolean finds(TypeIds ids, Class<?> type) {
    TypeIdResolver names = ids.writer().getTypeIdResolver();
    if (names == null || !isStandard(names)) {
      return true;
    }
    try {
      JavaType found =
          ids.reader()
              .getTypeIdResolver()
              .typeFromId(context(), names.idFromValueAndType(null, type));
      return type == (found == null ? ids.reader().getDefaultImpl() : found.getRawClass());
    } catch (IOException | IllegalArgumentException | LinkageError e) {
      return false;
    }
  }

  /** Returns whether a value is being written by {@link #copy}, and needs no trial of its own. */
  static boolean isTrial(JsonGenerator out) {
    return out.getOutputTarget() instanceof Trial;
  }

  /** Returns a value as it would arrive, or empty if it could not be read. */
  Optional<Object> copy(
      Object value, JsonSerializer<Object> writer, JsonDeserializer<Object> reader)
      throws IOException {
    Trial bytes = new Trial();
    try (JsonGenerator out = mapper.createGenerator(bytes)) {
      // The provider of the message would take objects with ids for written.
      writer.serialize(value, out, mapper.getSerializerProviderInstance());
    }
    try (JsonParser in = mapper.createParser(bytes.toByteArray())) {
      in.nextToken();
      DeserializationConfig config = mapper.getDeserializationConfig();
      return Optional.ofNullable(
          reader.deserialize(
              in, context().createInstance(config, in, mapper.getInjectableValues())));
    } catch (IOException | RuntimeException | LinkageError e) {
      return Optional.empty();
    }
  }

  /** Returns a key of a map as it would arrive, or empty if it could not be read. */
  Optional<Object> copyKey(
      Object key,
      JsonSerializer<Object> writer,
      KeyDeserializer reader,
      SerializerProvider provider)
      throws IOException {
    try (TokenBuffer tokens = new TokenBuffer(mapper, /* hasNativeIds= */ false)) {
      tokens.writeStartObject();
      writer.serialize(key, tokens, provider);
      try (JsonParser in = tokens.asParserOnFirstToken()) {
        return Optional.ofNullable(reader.deserializeKey(in.nextFieldName(), context()));
      } catch (IOException | RuntimeException | LinkageError e) {
        return Optional.empty();
      }
    }
  }

  /** Returns whether two values are equal, or are written alike, as those without equals may be. */
  boolean areAlike(@Nullable Object one, @Nullable Object other) {
    try {
      return Objects.deepEquals(one, other) || Arrays.equals(bytes(one), bytes(other));
    } catch (IOException e) {
      return false;
    }
  }

  private byte[] bytes(@Nullable Object value) throws IOException {
    Trial bytes = new Trial();
    mapper.writeValue(bytes, value);
    return bytes.toByteArray();
  }
}
