package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The form that Jackson and its modules give a type. */
final class JacksonForm implements Form {
  /** Jackson makes paths absolute, and drops the flags of a pattern and the zone of a calendar. */
  private static final List<Class<?>> CHANGED_BY_JACKSON =
      List.of(Path.class, File.class, Pattern.class, Calendar.class);

  private final ObjectMapper mapper;
  private final JavaType type;
  private final Map<Class<?>, Writer> writers = new ConcurrentHashMap<>();
  private volatile JsonDeserializer<Object> deserializer; // found at the first use

  /** The serializer for one class, and for its name if the type has {@code @JsonTypeInfo}. */
  private record Writer(JsonSerializer<Object> value, Optional<TypeSerializer> name) {}

  JacksonForm(ObjectMapper mapper, JavaType type) {
    this.mapper = mapper;
    this.type = type;
  }

  @Override
  public void write(Object value, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    Writer writer = writers.get(value.getClass());
    if (writer == null) {
      writer = writer(value.getClass(), provider);
      writers.put(value.getClass(), writer);
    }
    if (writer.name().isPresent()) {
      writer.value().serializeWithType(value, out, provider, writer.name().get());
    } else {
      writer.value().serialize(value, out, provider);
    }
  }

  private Writer writer(Class<?> actual, SerializerProvider provider) throws JsonMappingException {
    JavaType specialized =
        type.hasGenericTypes()
            ? provider.constructSpecializedType(type, actual)
            : provider.constructType(actual);
    return new Writer(
        provider.findValueSerializer(specialized, null),
        Optional.ofNullable(provider.findTypeSerializer(type)));
  }

  @Override
  public Object read(JsonParser in, DeserializationContext context) throws IOException {
    if (deserializer == null) {
      deserializer = context.findRootValueDeserializer(type);
    }
    return deserializer.deserialize(in, context);
  }

  /**
   * Returns whether Jackson knows the subclasses, from annotations or from a module. Otherwise, it
   * would read their fields into an instance of the type itself.
   */
  boolean readsSubtypes() {
    JsonDeserializer<Object> found = findDeserializer();
    return found instanceof BeanDeserializerBase
        ? type.isAbstract()
        : !(found instanceof AbstractDeserializer);
  }

  /** Throws IllegalArgumentException unless a receiver can restore the values. */
  void requireReadable() {
    Class<?> raw = type.getRawClass();
    if (CHANGED_BY_JACKSON.stream().anyMatch(changed -> changed.isAssignableFrom(raw))) {
      throw AllowedTypes.refusal(raw);
    }
    Stream.of(type.getKeyType(), type.getContentType())
        .filter(Objects::nonNull)
        .forEach(this::requireExact);
    if (type.isRecordType()) {
      return; // Saves the time to find a deserializer.
    }
    JsonDeserializer<Object> found = findDeserializer();
    if (found instanceof BeanDeserializerBase
        && AllowedTypes.isOfJdk(raw)
        && mapper.findMixInClassFor(raw) == null) {
      throw AllowedTypes.refusal(raw); // Jackson can't see the fields of the JDK's classes.
    }
    if (found instanceof AbstractDeserializer
        || found instanceof BeanDeserializerBase bean
            && !bean.getValueInstantiator().canInstantiate()) {
      throw unreadable("it finds no constructor");
    }
  }

  /** Jackson writes the elements of its own containers without their classes. */
  private void requireExact(JavaType element) {
    if (!element.isFinal()
        && !element.isEnumImplType()
        && !AllowedTypes.isScalar(element.getRawClass())) {
      throw new IllegalArgumentException(
          "the elements of a %s would lose their types; declare a List, Set, Map or Optional"
              .formatted(type.getRawClass().getName()));
    }
    new JacksonForm(mapper, element).requireReadable();
  }

  private JsonDeserializer<Object> findDeserializer() {
    try {
      return ((DefaultDeserializationContext) mapper.getDeserializationContext())
          .createDummyInstance(mapper.getDeserializationConfig())
          .findRootValueDeserializer(type);
    } catch (JsonMappingException e) {
      throw unreadable(e.getOriginalMessage());
    }
  }

  private IllegalArgumentException unreadable(String why) {
    String remedy =
        KotlinSupport.isKotlin(type.getRawClass())
            ? "make it a data class, or add com.fasterxml.jackson.module:jackson-module-kotlin"
            : "make it a record, annotate a constructor with @JsonCreator, or add a Jackson module";
    return new IllegalArgumentException(
        "Jackson can't create a %s (%s); %s".formatted(type.getRawClass().getName(), why, remedy));
  }
}
