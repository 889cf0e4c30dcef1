package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.io.Serializable;
import java.util.List;
import java.util.Set;

/**
 * What the mesh adds to Jackson for user values. It packs primitive arrays, and refuses fields
 * whose values Jackson would change. It also restricts the places where Jackson reads the name of a
 * class, and would initialize any class: the type Class, and {@code @JsonTypeInfo(use = CLASS)}.
 */
final class ValueModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  /** Jackson reads these without an error, but as a class of its own choice. */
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

  /** A PolymorphicTypeValidator would miss fields of type Class, and the arguments of a type. */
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
        if (field.getAnnotation(JsonDeserialize.class) != null) {
          continue;
        }
        if (isGuessed(field.getType()) && field.getAnnotation(JsonTypeInfo.class) == null) {
          throw refusal(
              bean,
              field,
              "whose content would lose its class; declare an exact type or a sealed interface,"
                  + " or add @JsonTypeInfo");
        }
        if (hasUnreadableKeys(field.getType())) {
          throw refusal(
              bean,
              field,
              "whose keys can't be read from text; use strings, numbers or enums as keys, or"
                  + " send a list of records");
        }
      }
      return fields;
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

    /** Scala compiles a List[Int] to a list of Object, so its containers can't be judged. */
    private static boolean isGuessed(JavaType type) {
      return type != null
          && !type.getRawClass().getName().startsWith("scala.")
          && (GUESSED.contains(type.getRawClass())
              || isGuessed(type.getKeyType())
              || isGuessed(type.getContentType()));
    }

    private boolean hasUnreadableKeys(JavaType type) {
      return type != null
          && ((type.isMapLikeType() && !isReadableKey(type.getKeyType()))
              || hasUnreadableKeys(type.getContentType()));
    }

    /**
     * Without an annotation, Jackson writes a key with {@code toString}, and passes that text to
     * any constructor that takes a string. Only the classes of the JDK can be trusted to match.
     */
    private boolean isReadableKey(JavaType key) {
      KeyDeserializer reader;
      try {
        reader =
            ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig())
                .findKeyDeserializer(key, null);
      } catch (JsonMappingException e) {
        return false;
      }
      if (!(reader instanceof StdKeyDeserializer)
          || key.isEnumType()
          || key.getRawClass().getClassLoader() == null) {
        return true;
      }
      BeanDescription bean = mapper.getSerializationConfig().introspect(key);
      return bean.findJsonKeyAccessor() != null || bean.findJsonValueAccessor() != null;
    }
  }
}
