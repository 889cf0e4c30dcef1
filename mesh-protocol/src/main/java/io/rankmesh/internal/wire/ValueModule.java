package io.rankmesh.internal.wire;

import akka.util.ByteString;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.AtomicReferenceDeserializer;
import com.fasterxml.jackson.databind.deser.std.JsonNodeDeserializer;
import com.fasterxml.jackson.databind.deser.std.StackTraceElementDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.Converter;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What the mesh adds to Jackson for user values. It packs primitive arrays, keeps the order of
 * collections, and has the {@link ValueRules} refuse what would not arrive as it is. It also
 * restricts the places where Jackson reads the name of a class, and would initialize any class: the
 * type Class, and {@code @JsonTypeInfo(use = CLASS)}.
 */
final class ValueModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  /**
   * The declared types for which Jackson silently picks a class of its own when it reads a value.
   */
  private static final Set<Class<?>> GUESSED =
      Set.of(
          Object.class,
          Serializable.class,
          Number.class,
          Throwable.class,
          Exception.class,
          RuntimeException.class);

  static final String KEY_REMEDY =
      "use strings, numbers or enums as keys, give the key a @JsonValue string and a constructor for it, or send a list of records";

  private final transient AllowedTypes types;

  ValueModule(AllowedTypes types) {
    super("rankmesh-values");
    this.types = types;
    for (PackedArray array : PackedArray.values()) {
      array.addTo(this, array.type());
    }
    addKeyDeserializer(Float.class, new FloatKeys());
    addDeserializer(StackTraceElement.class, new Frames());
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    ObjectMapper mapper = context.getOwner();
    ValueReceiver receiver = new ValueReceiver(mapper);
    context.addBeanSerializerModifier(new FieldCheck(receiver));
    context.addBeanDeserializerModifier(new Readers());
    context.addDeserializers(new NullReaders());
    context.insertAnnotationIntrospector(new WholeValues());
    mapper.configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);
    context.addValueInstantiators(ValueModule::keepingOrder);
    mapper.setSerializerProvider(
        new CheckingProvider(new ValueRules(receiver), types, mapper.getSerializerProvider()));
    mapper.setTypeFactory(mapper.getTypeFactory().withClassLoader(new AllowedClasses()));
  }

  /**
   * Returns whether a type is or contains a {@link #GUESSED} one. Skips Scala's containers, because
   * List[Int] compiles to a list of Object.
   */
  static boolean isGuessed(JavaType type) {
    return type != null
        && !type.getRawClass().getName().startsWith("scala.")
        && (GUESSED.contains(type.getRawClass())
            || isGuessed(type.getKeyType())
            || isGuessed(type.getContentType())
            || hasGuessedArgument(type));
  }

  /** Jackson reads these two types as containers, but does not describe them as such. */
  private static boolean hasGuessedArgument(JavaType type) {
    return (type.hasRawClass(Iterable.class) || type.hasRawClass(Map.Entry.class))
        && (!type.hasGenericTypes()
            || type.getBindings().getTypeParameters().stream().anyMatch(ValueModule::isGuessed));
  }

  /** Replaces the hashed collections that Jackson creates with those that keep their order. */
  private static ValueInstantiator keepingOrder(
      DeserializationConfig config, BeanDescription bean, ValueInstantiator jacksons) {
    Class<?> type = bean.getBeanClass();
    if (type != HashSet.class && type != HashMap.class) {
      return jacksons;
    }
    return new ValueInstantiator.Delegating(jacksons) {
      private static final long serialVersionUID = 1L;

      @Override
      public Object createUsingDefault(DeserializationContext context) {
        return type == HashSet.class ? new LinkedHashSet<>() : new LinkedHashMap<>();
      }

      @Override
      public ValueInstantiator createContextual(
          DeserializationContext context, BeanDescription bean) {
        return this;
      }
    };
  }

  /** Jackson reads a double first, and so rounds twice. */
  private static final class FloatKeys extends KeyDeserializer {
    @Override
    public Object deserializeKey(String key, DeserializationContext context) {
      return Float.valueOf(key);
    }
  }

  /** Jackson writes the module and the class loader of a frame, but would drop them here. */
  private static final class Frames extends StackTraceElementDeserializer {
    private static final long serialVersionUID = 1L;

    Frames() {
      super(/* ad= */ null);
    }

    @Override
    protected StackTraceElement constructValue(DeserializationContext context, Adapter frame) {
      return new StackTraceElement(
          frame.classLoaderName,
          frame.moduleName,
          frame.moduleVersion,
          frame.className,
          frame.methodName,
          frame.fileName,
          frame.lineNumber);
    }
  }

  /** Jackson does not pass its own deserializers of these types to the {@link Readers}. */
  private static final class NullReaders extends Deserializers.Base {
    @Override
    public @Nullable JsonDeserializer<?> findReferenceDeserializer(
        ReferenceType type,
        DeserializationConfig config,
        BeanDescription bean,
        TypeDeserializer ids,
        JsonDeserializer<?> content) {
      return type.hasRawClass(AtomicReference.class)
          ? new AtomicReferenceDeserializer(type, null, ids, content)
          : null;
    }

    @Override
    public @Nullable JsonDeserializer<?> findTreeNodeDeserializer(
        Class<? extends JsonNode> type, DeserializationConfig config, BeanDescription bean) {
      return type == JsonNode.class
          ? new TaggedNull.Reader(JsonNodeDeserializer.getDeserializer(type))
          : null;
    }
  }

  /** Adds the mesh's forms to Jackson's own deserializers, and leaves the application's alone. */
  private static final class Readers extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
      Class<? extends Surrogate> surrogate = Surrogate.TYPES.get(bean.getBeanClass());
      return surrogate == null || ValueRules.isConfigured(reader)
          ? reader
          : new Surrogate.Reader(reader, surrogate);
    }

    @Override
    public JsonDeserializer<?> modifyCollectionDeserializer(
        DeserializationConfig config,
        CollectionType type,
        BeanDescription bean,
        JsonDeserializer<?> reader) {
      return withKinds(type, reader);
    }

    @Override
    public JsonDeserializer<?> modifyMapDeserializer(
        DeserializationConfig config,
        MapType type,
        BeanDescription bean,
        JsonDeserializer<?> reader) {
      return withKinds(type, reader);
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
        DeserializationConfig config,
        ReferenceType type,
        BeanDescription bean,
        JsonDeserializer<?> reader) {
      return JdkValues.writesEmptyAsNull(type) && !ValueRules.isConfigured(reader)
          ? new TaggedNull.Reader(reader)
          : reader;
    }

    private static JsonDeserializer<?> withKinds(JavaType type, JsonDeserializer<?> reader) {
      return JdkValues.isJdk(type.getRawClass()) && !ValueRules.isConfigured(reader)
          ? new CollectionForms.Reader(reader, type)
          : reader;
    }
  }

  /**
   * Lets Jackson load only allowed classes. A PolymorphicTypeValidator would miss fields of type
   * Class, and type arguments.
   */
  private final class AllowedClasses extends ClassLoader {
    @Override
    protected Class<?> loadClass(String name, boolean resolve) {
      try {
        Class<?> type = types.load(name);
        if (!types.isAllowed(type)) {
          throw AllowedTypes.refusal(type);
        }
        return type;
      } catch (IllegalArgumentException e) {
        // After an exception, Jackson would try another loader.
        throw new LinkageError(e.getMessage(), e);
      }
    }
  }

  /** Refuses a class by the declared types of its fields, and gives each field its {@link Slot}. */
  private static final class FieldCheck extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    /** The annotations with which the application decides how a field is sent. */
    private static final List<Class<? extends Annotation>> CONFIGURING =
        List.of(JsonSerialize.class, JsonDeserialize.class, JsonFormat.class, JsonUnwrapped.class);

    private final transient ValueReceiver receiver;

    FieldCheck(ValueReceiver receiver) {
      this.receiver = receiver;
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> fields) {
      if (bean.getBeanClass().isHidden()) {
        throw new IllegalArgumentException("it contains a lambda; send a record that describes it");
      }
      Optional<JsonDeserializer<Object>> ofBean = receiver.findReader(bean.getType());
      for (BeanPropertyWriter field : fields) {
        JsonDeserialize reader = field.getAnnotation(JsonDeserialize.class);
        if (isGuessed(field.getType())
            && reader == null
            && field.getAnnotation(JsonTypeInfo.class) == null) {
          throw refusal(
              bean,
              field,
              "whose content would lose its class; " + remedyForVague(field.getType()));
        }
        if (hasUnreadableKeys(field.getType()) && (reader == null || !readsKeys(reader))) {
          throw refusal(bean, field, "whose keys can't be read from text; " + KEY_REMEDY);
        }
        if (WholeValues.hasAccess(field.getMember(), JsonProperty.Access.WRITE_ONLY)
            && !field.hasSerializer()) {
          field.assignSerializer(
              Guard.refusing(
                  "it is WRITE_ONLY, and would be lost; remove that access to send it, or replace it with @JsonIgnore"));
        }
        declaredType(field, ofBean)
            .ifPresent(type -> field.setInternalSetting(Slot.class, Slot.ofField(type)));
      }
      fields.replaceAll(field ->
          field.getClass() == BeanPropertyWriter.class
                  && field.getMember() instanceof AnnotatedMethod
                  && Slot.find(field).isEmpty()
              ? new GetterWriter(field, field.getFullName())
              : field);
      return fields;
    }

    /**
     * Returns the type as which the receiver reads a field. Returns empty if it skips the field, as
     * it does the result of a getter without a field, or if the application reads it.
     */
    private static Optional<JavaType> declaredType(
        BeanPropertyWriter field, Optional<JsonDeserializer<Object>> ofBean) {
      if (CONFIGURING.stream().anyMatch(annotation -> field.getAnnotation(annotation) != null)) {
        return Optional.empty();
      }
      if (ofBean.isEmpty()) {
        return Optional.of(field.getType());
      }
      return ofBean.get() instanceof BeanDeserializer reader
          ? Optional.ofNullable(reader.findProperty(field.getFullName()))
              .map(SettableBeanProperty::getType)
          : Optional.empty();
    }

    /**
     * Refuses a map key of an application's class that Jackson would write with {@code toString}
     * and read with a constructor. The two may not match.
     */
    @Override
    public JsonSerializer<?> modifyKeySerializer(
        SerializationConfig config, JavaType key, BeanDescription bean, JsonSerializer<?> writer) {
      if (writer instanceof StdKeySerializers.Default
          && key.getRawClass().getClassLoader() != null
          && receiver.keyReader(key).filter(StdKeyDeserializer.class::isInstance).isPresent()) {
        throw new IllegalArgumentException(
            "a %s would change as a key of a map; %s".formatted(key.toCanonical(), KEY_REMEDY));
      }
      return writer;
    }

    private static String remedyForVague(JavaType type) {
      if (type.isTypeOrSubTypeOf(ByteString.class)) {
        return "send its toArray()";
      }
      if (type.isThrowable()) {
        return "send its text";
      }
      if (hasGuessedArgument(type)) {
        return "declare an exact type or a sealed interface for its content";
      }
      return type.getContentType() != null && isGuessed(type.getContentType())
          ? remedyForVague(type.getContentType())
          : "declare an exact type or a sealed interface, or add @JsonTypeInfo";
    }

    private static IllegalArgumentException refusal(
        BeanDescription bean, BeanPropertyWriter field, String reason) {
      return new IllegalArgumentException(
          "the field %s of %s is a %s, %s"
              .formatted(
                  field.getName(),
                  bean.getBeanClass().getName(),
                  field.getType().toCanonical(),
                  reason));
    }

    private boolean hasUnreadableKeys(JavaType type) {
      return type != null
          && ((type.isMapLikeType() && receiver.keyReader(type.getKeyType()).isEmpty())
              || hasUnreadableKeys(type.getContentType()));
    }

    private static boolean readsKeys(JsonDeserialize reader) {
      return reader.keyUsing() != KeyDeserializer.None.class
          || reader.using() != JsonDeserializer.None.class
          || reader.converter() != Converter.None.class;
    }
  }
}
