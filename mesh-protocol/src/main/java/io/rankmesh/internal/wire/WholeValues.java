package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import org.jspecify.annotations.Nullable;

/** Overrides the annotations that leave parts of a value out, as a class may for a web API. */
final class WholeValues extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  /** Other classes keep the annotation, because their setters may reject what it leaves out. */
  @Override
  public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
    Class<?> owner =
        annotated instanceof AnnotatedMember member
            ? member.getDeclaringClass()
            : annotated.getRawType();
    return owner.isRecord() && annotated.hasAnnotation(JsonInclude.class)
        ? JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS)
        : JsonInclude.Value.empty();
  }

  /** The {@link ValueModule} refuses the value of a field that must not be written. */
  @Override
  public JsonProperty.@Nullable Access findPropertyAccess(Annotated annotated) {
    return hasAccess(annotated, JsonProperty.Access.READ_ONLY)
            || hasAccess(annotated, JsonProperty.Access.WRITE_ONLY)
        ? JsonProperty.Access.READ_WRITE
        : null;
  }

  static boolean hasAccess(Annotated annotated, JsonProperty.Access access) {
    JsonProperty property = annotated.getAnnotation(JsonProperty.class);
    return property != null && property.access() == access;
  }
}
