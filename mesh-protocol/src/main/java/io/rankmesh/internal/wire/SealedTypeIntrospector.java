package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the mesh's own messages, and all sealed interfaces, to Jackson.
 *
 * <p>In the mesh's own messages, rejects null or missing components, unless they are Optional, and
 * nulls in collections.
 *
 * <p>Adds an {@code "@type"} property, which no field can have as its name, to fields whose type is
 * a sealed interface. Its value is the {@link JsonTypeName} of the record, or else its simple name.
 * The subtypes come from {@link Class#getPermittedSubclasses()}, so no list of them has to be
 * maintained. An unknown subtype is read as the {@link WireNames#UNRECOGNIZED} one, if there is
 * one.
 *
 * <p>Names in {@code io.rankmesh.topology} are serialized as plain text and need no type property.
 */
final class SealedTypeIntrospector extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  @Override
  public @Nullable TypeResolverBuilder<?> findTypeResolver(
      MapperConfig<?> config, AnnotatedClass annotated, JavaType baseType) {
    return isUnion(annotated)
        ? new StdTypeResolverBuilder()
            .init(JsonTypeInfo.Id.NAME, null)
            .inclusion(JsonTypeInfo.As.PROPERTY)
            .typeProperty("@type")
            .defaultImpl(fallback(annotated.getRawType()).orElse(null))
        : null;
  }

  @Override
  public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
    if (!isUnion(annotated)) {
      return null;
    }
    List<NamedType> subtypes =
        variants(annotated.getRawType()).map(type -> new NamedType(type, nameOf(type))).toList();
    if (subtypes.stream().map(NamedType::getName).distinct().count() < subtypes.size()) {
      throw new IllegalArgumentException(
          "two subtypes of %s have the same name; rename one".formatted(annotated.getName()));
    }
    return subtypes;
  }

  private static String nameOf(Class<?> variant) {
    JsonTypeName name = variant.getAnnotation(JsonTypeName.class);
    return name == null || name.value().isEmpty() ? variant.getSimpleName() : name.value();
  }

  private static Optional<Class<?>> fallback(Class<?> union) {
    return variants(union)
        .filter(type -> WireNames.of(type).orElse("").endsWith(WireNames.UNRECOGNIZED))
        .findFirst();
  }

  private static Stream<Class<?>> variants(Class<?> type) {
    return type.isInterface() && type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses())
            .flatMap(SealedTypeIntrospector::variants)
            .distinct()
        : Stream.of(type);
  }

  @Override
  public JsonSetter.Value findSetterInfo(Annotated annotated) {
    if (!(annotated instanceof AnnotatedMember member)
        || WireNames.of(member.getDeclaringClass()).isEmpty()
        || annotated.getRawType() == Optional.class) {
      return JsonSetter.Value.empty();
    }
    return JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL);
  }

  /**
   * Returns whether the mesh writes a type as one of its sealed variants. Types with Jackson's own
   * annotations are left to Jackson.
   */
  private static boolean isUnion(Annotated annotated) {
    Class<?> type = annotated.getRawType();
    return type.isInterface()
        && type.isSealed()
        && !type.getPackageName().equals("io.rankmesh.topology")
        && !annotated.hasAnnotation(JsonTypeInfo.class)
        && !annotated.hasAnnotation(JsonDeserialize.class)
        && variants(type).allMatch(each -> each.isEnum() || Modifier.isFinal(each.getModifiers()));
  }
}
