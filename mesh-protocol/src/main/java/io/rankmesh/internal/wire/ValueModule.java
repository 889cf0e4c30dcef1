package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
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
    setSerializerModifier(new GuessedFields());
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    ObjectMapper mapper = context.getOwner();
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

  private static final class GuessedFields extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> fields) {
      if (bean.getBeanClass().isHidden()) {
        throw new IllegalArgumentException("it contains a lambda; send a record that describes it");
      }
      for (BeanPropertyWriter field : fields) {
        if (isGuessed(field.getType())
            && field.getAnnotation(JsonTypeInfo.class) == null
            && field.getAnnotation(JsonDeserialize.class) == null) {
          throw new IllegalArgumentException(
              "the field %s of %s is a %s, whose content would lose its class;"
                      .formatted(
                          field.getName(),
                          bean.getBeanClass().getName(),
                          field.getType().toCanonical())
                  + " declare an exact type or a sealed interface, or add @JsonTypeInfo");
        }
      }
      return fields;
    }

    /** Scala compiles a List[Int] to a list of Object, so its containers can't be judged. */
    private static boolean isGuessed(JavaType type) {
      return type != null
          && !type.getRawClass().getName().startsWith("scala.")
          && (GUESSED.contains(type.getRawClass())
              || isGuessed(type.getKeyType())
              || isGuessed(type.getContentType()));
    }
  }
}
