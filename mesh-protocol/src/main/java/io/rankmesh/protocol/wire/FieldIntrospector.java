package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonMerge;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Makes Jackson pass the fields of objects to their {@link DeclaredType}. Jackson's own default
 * typing can't do this: it derives the types of elements from the class of a collection, so sender
 * and receiver disagree about views such as {@code keySet()} and about Scala's {@code Nil}.
 */
final class FieldIntrospector extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  /** With one of these, the user has chosen the form of the field. */
  private static final List<Class<? extends Annotation>> CUSTOM_FORMS =
      List.of(
          JsonSerialize.class,
          JsonDeserialize.class,
          JsonTypeInfo.class,
          JsonUnwrapped.class,
          JsonAnyGetter.class,
          JsonAnySetter.class,
          JsonIdentityInfo.class,
          JsonIgnoreProperties.class,
          JsonManagedReference.class,
          JsonBackReference.class,
          JsonMerge.class);

  private final MapperConfig<?> config;
  private final transient Function<JavaType, DeclaredType> declaredTypes;

  /** The configuration has the other introspectors. */
  FieldIntrospector(MapperConfig<?> config, Function<JavaType, DeclaredType> declaredTypes) {
    this.config = config;
    this.declaredTypes = declaredTypes;
  }

  /** The fields of Throwable are not accessible. Jackson uses its methods instead. */
  @Override
  public boolean hasIgnoreMarker(AnnotatedMember member) {
    return member instanceof AnnotatedField && member.getDeclaringClass() == Throwable.class;
  }

  /** Under its own name, an ignored field would also hide its getter. */
  @Override
  public String findImplicitPropertyName(AnnotatedMember member) {
    return hasIgnoreMarker(member) ? "Throwable." + member.getName() : null;
  }

  @Override
  public Object findSerializer(Annotated member) {
    if (member instanceof AnnotatedMethod method
        && method.getDeclaringClass() == Throwable.class
        && method.getName().equals("getSuppressed")) {
      return new SuppressedSerializer();
    }
    Optional<JavaType> type = typeOf(member);
    Object converter = config.getAnnotationIntrospector().findSerializationConverter(member);
    if (type.isPresent() && converter != null) {
      // Kotlin's module boxes the value of a value class, and only the box tells its class.
      return KotlinSupport.isOfJacksonsModule(converter)
          ? new FieldSerializer(box -> declaredTypes.apply(config.constructType(box.getClass())))
          : null;
    }
    // Jackson passes only text to the creator of a class that is written as a string.
    boolean isText = member.hasAnnotation(JsonValue.class) && member.getRawType() == String.class;
    return type.filter(found -> !isPlain(found) && !isText)
        .map(declaredTypes)
        .map(declared -> new FieldSerializer(value -> declared))
        .orElse(null);
  }

  @Override
  public Object findDeserializer(Annotated member) {
    return typeOf(member)
        .flatMap(type -> refined(member, type))
        .filter(type -> !isPlain(type))
        .map(type -> new FieldDeserializer(type, declaredTypes.apply(type)))
        .orElse(null);
  }

  /** Returns the type of a field, accessor or parameter, unless it has a custom form. */
  static Optional<JavaType> typeOf(Annotated member) {
    if (CUSTOM_FORMS.stream().anyMatch(member::hasAnnotation)) {
      return Optional.empty();
    }
    if (member instanceof AnnotatedMethod method && method.getParameterCount() == 1) {
      return Optional.of(method.getParameterType(0));
    }
    boolean hasType =
        member instanceof AnnotatedMethod
            || member instanceof AnnotatedField
            || member instanceof AnnotatedParameter;
    return hasType ? Optional.of(member.getType()) : Optional.empty();
  }

  /** Returns whether Jackson alone loses nothing of this type. */
  private static boolean isPlain(JavaType type) {
    return type.isPrimitive()
        || type.isEnumImplType()
        || type.isRecordType() && !type.hasGenericTypes();
  }

  /** Returns empty if a module gives the member another type, unless that is a value class. */
  private Optional<JavaType> refined(Annotated member, JavaType type) {
    try {
      return Optional.of(
              config.getAnnotationIntrospector().refineDeserializationType(config, member, type))
          .filter(other -> other.equals(type) || ValueClassForm.isValueClass(other.getRawClass()));
    } catch (JsonMappingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Jackson would read suppressed exceptions as plain Throwables, or skip them. */
  private static final class SuppressedSerializer extends JsonSerializer<Throwable[]> {
    @Override
    public void serialize(Throwable[] suppressed, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (suppressed.length > 0) {
        throw new IllegalArgumentException("suppressed exceptions can't be sent; send their text");
      }
      out.writeStartArray(suppressed, 0);
      out.writeEndArray();
    }
  }

  static final class FieldSerializer extends JsonSerializer<Object> {
    private final Function<Object, DeclaredType> declaredTypeOf;

    FieldSerializer(Function<Object, DeclaredType> declaredTypeOf) {
      this.declaredTypeOf = declaredTypeOf;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      declaredTypeOf.apply(value).sequence().write(value, out, provider);
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer unused)
        throws IOException {
      serialize(value, out, provider);
    }
  }

  private static final class FieldDeserializer extends JsonDeserializer<Object> {
    private final JavaType type;
    private final DeclaredType declared;

    FieldDeserializer(JavaType type, DeclaredType declared) {
      this.type = type;
      this.declared = declared;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return declared.sequence().read(in, context);
    }

    @Override
    public Object deserializeWithType(
        JsonParser in, DeserializationContext context, TypeDeserializer unused) throws IOException {
      return deserialize(in, context);
    }

    /** An Optional that an older version of the class did not have is empty. */
    @Override
    public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
      return type.isReferenceType()
          ? context.findRootValueDeserializer(type).getNullValue(context)
          : null;
    }
  }
}
