package io.rankmesh.protocol.wire;

import akka.serialization.Serializer;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.rankmesh.protocol.routing.Payload;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses how a class is sent where a type is declared. The sender chooses a name, and both sides
 * derive the form from that name and the declared type. The sender therefore refuses what the
 * receiver would refuse.
 */
final class Variants {
  /** The name for a value that the application's own serializer has written. */
  private static final String FOREIGN = "foreign";

  private final ObjectMapper mapper;
  private final AllowedTypes types;
  private final AkkaSerializers registry;
  private final Function<JavaType, DeclaredType> declaredTypes;

  /** The name of a type on the wire, and the form of its values. */
  record Variant(String name, Form form) {}

  Variants(
      ObjectMapper mapper,
      AllowedTypes types,
      AkkaSerializers registry,
      Function<JavaType, DeclaredType> declaredTypes) {
    this.mapper = mapper;
    this.types = types;
    this.registry = registry;
    this.declaredTypes = declaredTypes;
  }

  /** Returns the variant for the sender. Throws IllegalArgumentException if there is none. */
  Variant of(Class<?> type, JavaType declared) {
    String name = name(type, declared);
    Form form = named(name, declared, unused -> AllowedTypes.canonical(type));
    if (form instanceof JacksonForm jackson) {
      jackson.requireReadable();
    }
    return new Variant(name, form);
  }

  private String name(Class<?> actual, JavaType declared) {
    Class<?> base = declared.getRawClass();
    if (!base.isAssignableFrom(actual)) {
      throw new IllegalArgumentException(
          "it has a %s in place of a %s; give the field, its getter and its parameter one type"
              .formatted(actual.getTypeName(), base.getTypeName()));
    }
    if (actual.isHidden() && types.foreignSerializer(actual).isEmpty()) {
      throw new IllegalArgumentException(
          "a lambda of type %s can't be sent as a value; use a record that implements it"
              .formatted(Stream.of(actual.getInterfaces()).findFirst().orElse(actual).getName()));
    }
    if (Throwable.class.isAssignableFrom(actual) && !types.isBound(actual)) {
      if (types.foreignSerializer(actual).isEmpty() || declared.isFinal()) {
        throw AllowedTypes.refusal(actual);
      }
      return FOREIGN;
    }
    if (Collection.class.isAssignableFrom(actual) || Map.class.isAssignableFrom(actual)) {
      requireOnlyElements(actual, base);
    }
    Optional<Container> container = Container.find(actual, base);
    if (container.isPresent() && !types.isBound(actual)) {
      return container.get().type().getName();
    }
    Class<?> type = AllowedTypes.canonical(actual);
    if (type == base && base != Object.class || hasOwnSubtypes(declared)) {
      return base.getTypeName();
    }
    if (types.foreignSerializer(type).isPresent()) {
      return FOREIGN;
    }
    if (types.isAllowed(type, base)) {
      return type.getTypeName();
    }
    throw AllowedTypes.refusal(type);
  }

  /**
   * Refuses a collection with fields of its own. A library's implementation of an interface may
   * have them, since it needs them for its elements, and arrives as a standard collection.
   */
  private void requireOnlyElements(Class<?> actual, Class<?> declared) {
    List<Field> fields = new ArrayList<>();
    Class<?> parent = actual;
    for (; !AllowedTypes.isOfJdk(parent); parent = parent.getSuperclass()) {
      fields.addAll(List.of(parent.getDeclaredFields()));
    }
    fields.removeIf(
        field ->
            field.isSynthetic()
                || Modifier.isStatic(field.getModifiers())
                || Modifier.isTransient(field.getModifiers()));
    boolean inheritsStorage = parent != Object.class && !Modifier.isAbstract(parent.getModifiers());
    if (!fields.isEmpty() && (inheritsStorage || actual == declared || types.isBound(actual))) {
      throw new IllegalArgumentException(
          "a %s would lose its field %s; put the field and a standard collection in a record"
              .formatted(actual.getName(), fields.get(0).getName()));
    }
  }

  /** Jackson also reads types such as Object and Number, but guesses the class of the value. */
  private boolean hasOwnSubtypes(JavaType declared) {
    return !declared.isArrayType()
        && !AllowedTypes.hasStandardSubtypes(declared.getRawClass())
        && new JacksonForm(mapper, declared).readsSubtypes();
  }

  /** Returns the form for a name. Throws IllegalArgumentException if the name is not allowed. */
  Form named(String name, JavaType declared) {
    return named(name, declared, types::load);
  }

  private Form named(String name, JavaType declared, Function<String, Class<?>> classes) {
    Class<?> base = declared.getRawClass();
    Optional<Container> container =
        Container.named(name).filter(found -> base.isAssignableFrom(found.type()));
    if (container.isPresent()) {
      return containerForm(container.get(), declared);
    }
    if (name.equals(base.getTypeName()) && base != Object.class) {
      return form(declared);
    }
    if (name.equals(FOREIGN)) {
      return new ForeignForm(base);
    }
    Class<?> type = classes.apply(name);
    if (!types.isAllowed(type, base)) {
      throw AllowedTypes.refusal(name);
    }
    TypeFactory factory = mapper.getTypeFactory();
    return form(
        declared.hasGenericTypes()
            ? factory.constructSpecializedType(declared, type)
            : factory.constructType(type));
  }

  private Form form(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (raw == String.class) {
      return new StringForm();
    }
    if (ValueClassForm.isValueClass(raw)) {
      return new ValueClassForm(raw, wrapped -> declaredTypes.apply(mapper.constructType(wrapped)));
    }
    if (raw == EnumMap.class && type.getKeyType().isEnumImplType()) {
      return containerForm(JavaContainers.enumMap(type.getKeyType().getRawClass()), type);
    }
    if (!raw.isArray()) {
      return new JacksonForm(mapper, type);
    }
    return PackedArray.of(raw).map(Form.class::cast).orElseGet(() -> objectArrayForm(type));
  }

  private Form objectArrayForm(JavaType type) {
    Class<?> element = type.getRawClass().getComponentType();
    Container array =
        new Container(
            type.getRawClass(),
            1,
            Object[].class::cast,
            elements -> elements.toArray((Object[]) Array.newInstance(element, elements.size())));
    return new ContainerForm(array, List.of(declaredTypes.apply(type.getContentType())));
  }

  private Form containerForm(Container container, JavaType declared) {
    boolean declaresElements = declared.containedTypeCount() == container.arity();
    return new ContainerForm(
        container,
        IntStream.range(0, container.arity())
            .mapToObj(i -> declaresElements ? declared.containedType(i) : TypeFactory.unknownType())
            .map(declaredTypes)
            .toList());
  }

  /** The form of a value whose class the application has bound to a serializer: a payload. */
  private final class ForeignForm implements Form {
    private final Class<?> declared;
    private final Form payloads = new JacksonForm(mapper, mapper.constructType(Payload.class));

    ForeignForm(Class<?> declared) {
      this.declared = declared;
    }

    @Override
    public void write(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      Serializer serializer =
          types.foreignSerializer(AllowedTypes.canonical(value.getClass())).orElseThrow();
      Payload written = registry.write(serializer, value);
      byte[] bytes = Attachments.unshared(written.bytes(), out);
      payloads.write(new Payload(written.serializerId(), written.manifest(), bytes), out, provider);
    }

    @Override
    public Object read(JsonParser in, DeserializationContext context) throws IOException {
      Payload payload = (Payload) payloads.read(in, context);
      types.checkForeign(payload);
      Attachments.claim(payload.bytes(), context);
      return declared.cast(registry.read(payload));
    }
  }
}
