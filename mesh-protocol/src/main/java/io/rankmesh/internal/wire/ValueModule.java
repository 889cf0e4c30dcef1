package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.databind.util.Converter;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the mesh adds to Jackson for user values. It packs primitive arrays, and refuses fields
 * whose values Jackson would change. It also restricts the places where Jackson reads the name of a
 * class, and would initialize any class: the type Class, and {@code @JsonTypeInfo(use = CLASS)}.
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

  private final transient AllowedTypes types;

  ValueModule(AllowedTypes types) {
    super("rankmesh-values");
    this.types = types;
    for (PackedArray array : PackedArray.values()) {
      array.addTo(this, array.type());
    }
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    ObjectMapper mapper = context.getOwner();
    context.addBeanSerializerModifier(new FieldCheck(mapper));
    mapper.setTypeFactory(mapper.getTypeFactory().withClassLoader(new AllowedClasses()));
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

  private static final class FieldCheck extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    private static final String KEY_REMEDY =
        "use strings, numbers or enums as keys, give the key a @JsonValue string and a constructor for it, or send a list of records";

    private final ObjectMapper mapper;

    FieldCheck(ObjectMapper mapper) {
      this.mapper = mapper;
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> fields) {
      if (bean.getBeanClass().isHidden()) {
        throw new IllegalArgumentException("it contains a lambda; send a record that describes it");
      }
      for (BeanPropertyWriter field : fields) {
        JsonDeserialize reader = field.getAnnotation(JsonDeserialize.class);
        if (isGuessed(field.getType())
            && reader == null
            && field.getAnnotation(JsonTypeInfo.class) == null) {
          throw refusal(
              bean,
              field,
              "whose content would lose its class; declare an exact type or a sealed interface,"
                  + " or add @JsonTypeInfo");
        }
        if (hasUnreadableKeys(field.getType()) && (reader == null || !readsKeys(reader))) {
          throw refusal(bean, field, "whose keys can't be read from text; " + KEY_REMEDY);
        }
      }
      return fields;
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
          && keyReader(key).filter(StdKeyDeserializer.class::isInstance).isPresent()) {
        throw new IllegalArgumentException(
            "a %s would change as a key of a map; %s".formatted(key.toCanonical(), KEY_REMEDY));
      }
      return writer;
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

    /**
     * Returns whether a type is or contains a {@link #GUESSED} one. Skips Scala's containers,
     * because List[Int] compiles to a list of Object.
     */
    private static boolean isGuessed(JavaType type) {
      return type != null
          && !type.getRawClass().getName().startsWith("scala.")
          && (GUESSED.contains(type.getRawClass())
              || isGuessed(type.getKeyType())
              || isGuessed(type.getContentType()));
    }

    private boolean hasUnreadableKeys(JavaType type) {
      return type != null
          && ((type.isMapLikeType() && keyReader(type.getKeyType()).isEmpty())
              || hasUnreadableKeys(type.getContentType()));
    }

    private static boolean readsKeys(JsonDeserialize reader) {
      return reader.keyUsing() != KeyDeserializer.None.class
          || reader.using() != JsonDeserializer.None.class
          || reader.converter() != Converter.None.class;
    }

    private Optional<KeyDeserializer> keyReader(JavaType key) {
      try {
        return Optional.of(
            ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig())
                .findKeyDeserializer(key, null));
      } catch (JsonMappingException e) {
        return Optional.empty();
      }
    }
  }
}
