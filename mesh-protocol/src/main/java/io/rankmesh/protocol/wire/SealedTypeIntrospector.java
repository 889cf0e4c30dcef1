package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the mesh's own messages to Jackson.
 *
 * <p>Rejects null or missing components, unless they are Optional, and nulls in collections.
 *
 * <p>Adds a {@code "type"} property with the simple name of the record to fields whose type is a
 * sealed interface. The subtypes come from {@link Class#getPermittedSubclasses()}, so no list of
 * them has to be maintained.
 *
 * <p>Names in {@code io.rankmesh.topology} are serialized as plain text and need no type property.
 */
final class SealedTypeIntrospector extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;
  private static final Set<String> API =
      Set.of("io.rankmesh.actor", "io.rankmesh.admin", "io.rankmesh.topology");

  @Override
  public TypeResolverBuilder<?> findTypeResolver(
      MapperConfig<?> config, AnnotatedClass annotated, JavaType baseType) {
    return isUnion(annotated.getRawType())
        ? new StdTypeResolverBuilder()
            .init(JsonTypeInfo.Id.NAME, null)
            .inclusion(JsonTypeInfo.As.PROPERTY)
            .typeProperty("type")
        : null;
  }

  @Override
  public List<NamedType> findSubtypes(Annotated annotated) {
    if (!isUnion(annotated.getRawType())) {
      return null;
    }
    List<NamedType> subtypes = new ArrayList<>();
    collect(annotated.getRawType(), subtypes);
    return subtypes;
  }

  private static void collect(Class<?> sealed, List<NamedType> into) {
    for (Class<?> permitted : sealed.getPermittedSubclasses()) {
      if (permitted.isSealed()) {
        collect(permitted, into);
      } else {
        into.add(new NamedType(permitted, permitted.getSimpleName()));
      }
    }
  }

  @Override
  public JsonSetter.Value findSetterInfo(Annotated annotated) {
    if (!(annotated instanceof AnnotatedMember member)
        || !isOfTheMesh(member.getDeclaringClass())
        || annotated.getRawType() == Optional.class) {
      return JsonSetter.Value.empty();
    }
    return JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL);
  }

  private static boolean isUnion(Class<?> type) {
    return type.isInterface()
        && type.isSealed()
        && isOfTheMesh(type)
        && !type.getPackageName().equals("io.rankmesh.topology");
  }

  static boolean isOfTheMesh(Class<?> type) {
    String name = type.getPackageName();
    return name.startsWith("io.rankmesh.protocol") || API.contains(name);
  }
}
