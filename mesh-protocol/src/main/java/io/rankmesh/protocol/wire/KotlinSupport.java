package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.PotentialCreator;
import com.fasterxml.jackson.databind.introspect.VisibilityChecker;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Lets Jackson create Kotlin's data classes without jackson-module-kotlin, and keeps an {@code
 * object} a singleton, which that module does not do by default.
 */
final class KotlinSupport extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private final boolean describesDataClasses;

  /** Leaves data classes to jackson-module-kotlin if that is registered. */
  KotlinSupport(boolean hasJacksonsModule) {
    super("rankmesh-kotlin");
    this.describesDataClasses = !hasJacksonsModule;
  }

  static boolean isKotlin(Class<?> type) {
    return Arrays.stream(type.getDeclaredAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
  }

  /** Returns whether the object is a part of jackson-module-kotlin. */
  static boolean isOfJacksonsModule(Object part) {
    return part.getClass().getPackageName().equals("com.fasterxml.jackson.module.kotlin");
  }

  @Override
  public void setupModule(SetupContext context) {
    context.addDeserializers(new Singletons());
    if (describesDataClasses) {
      context.appendAnnotationIntrospector(new DataClasses());
    }
  }

  /**
   * Treats a data class like a record. Its first fields are the parameters of its primary
   * constructor, and it has one method componentN for each of them.
   */
  private static final class DataClasses extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public VisibilityChecker<?> findAutoDetectVisibility(
        AnnotatedClass annotated, VisibilityChecker<?> checker) {
      return components(annotated.getRawType()).isEmpty()
          ? checker
          : checker.withGetterVisibility(Visibility.NONE).withSetterVisibility(Visibility.NONE);
    }

    @Override
    public PotentialCreator findDefaultCreator(
        MapperConfig<?> config,
        AnnotatedClass annotated,
        List<PotentialCreator> constructors,
        List<PotentialCreator> factories) {
      return constructors.stream()
          .filter(constructor -> isPrimary(constructor.creator().getMember()))
          .findFirst()
          .map(primary -> primary.overrideMode(JsonCreator.Mode.PROPERTIES))
          .orElse(null);
    }

    @Override
    public String findImplicitPropertyName(AnnotatedMember member) {
      return member instanceof AnnotatedParameter parameter && isPrimary(parameter.getMember())
          ? components(member.getDeclaringClass()).get(parameter.getIndex()).getName()
          : null;
    }

    private static boolean isPrimary(Member member) {
      Object[] types =
          components(member.getDeclaringClass()).stream().map(Field::getType).toArray();
      return types.length > 0
          && member instanceof Constructor<?> constructor
          && Arrays.equals(constructor.getParameterTypes(), types);
    }

    /** Returns no fields for other classes. */
    private static List<Field> components(Class<?> type) {
      if (!isKotlin(type)) {
        return List.of();
      }
      long count =
          Arrays.stream(type.getDeclaredMethods())
              .filter(method -> !method.isBridge())
              .filter(method -> method.getName().matches("component\\d+([-$].*)?"))
              .count();
      return Arrays.stream(type.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
          .limit(count)
          .toList();
    }
  }

  private static final class Singletons extends Deserializers.Base {
    @Override
    public JsonDeserializer<?> findBeanDeserializer(
        JavaType type, DeserializationConfig config, BeanDescription description) {
      return instanceField(type.getRawClass()).map(SingletonDeserializer::new).orElse(null);
    }

    private static Optional<Field> instanceField(Class<?> type) {
      return Arrays.stream(type.getDeclaredFields())
          .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
          .filter(field -> Modifier.isStatic(field.getModifiers()) && isKotlin(type))
          .findFirst();
    }
  }

  private static final class SingletonDeserializer extends JsonDeserializer<Object> {
    private final Field instance;

    SingletonDeserializer(Field instance) {
      this.instance = instance;
      instance.setAccessible(true);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      in.skipChildren();
      try {
        return instance.get(null);
      } catch (IllegalAccessException e) {
        throw context.instantiationException(instance.getType(), e);
      }
    }
  }
}
