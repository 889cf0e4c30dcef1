package io.rankmesh.internal.wire;

import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.PropertyMetadata;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import java.lang.annotation.Annotation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A place in a message that holds a value: a field, or the elements of a container in a field.
 *
 * @param declared the type as which the receiver reads the value
 * @param keys the type of the keys, if the value is in a map
 * @param container the type of the field's container, if the value is directly in it
 * @param isField whether the field itself holds the value
 */
record Slot(
    JavaType declared, Optional<JavaType> keys, Optional<JavaType> container, boolean isField) {

  static Slot ofField(JavaType declared) {
    return new Slot(declared, Optional.empty(), Optional.empty(), /* isField= */ true);
  }

  static Slot of(JavaType declared) {
    return new Slot(declared, Optional.empty(), Optional.empty(), /* isField= */ false);
  }

  /** Returns the slot of a property, or empty if the application decides how that is sent. */
  static Optional<Slot> find(@Nullable BeanProperty property) {
    if (property instanceof BeanPropertyWriter field) {
      return Optional.ofNullable((Slot) field.getInternalSetting(Slot.class));
    }
    return property instanceof Carrier carrier ? carrier.slot : Optional.empty();
  }

  /**
   * Returns a property with the annotations of the given one, and another slot. The serializer of a
   * container passes it on when it looks for the serializers of its elements.
   */
  static BeanProperty carrier(BeanProperty property, Optional<Slot> slot) {
    return new Carrier(property, slot);
  }

  /** Returns the property of a whole message. */
  static BeanProperty root(JavaType type) {
    return carrier(
        new BeanProperty.Std(PropertyName.NO_NAME, type, null, null, PropertyMetadata.STD_OPTIONAL),
        Optional.of(of(type)));
  }

  /** Returns the slot of the elements or values, if the declared type has any. */
  Optional<Slot> content() {

    if (declared.hasRawClass(Iterable.class)) {
      return Optional.of(inner(declared.containedTypeOrUnknown(0), Optional.empty()));
    }
    return Optional.ofNullable(declared.getContentType())
        .map(content -> inner(content, Optional.ofNullable(declared.getKeyType())));
  }

  private Slot inner(JavaType content, Optional<JavaType> keys) {
    boolean isDirect = isField && declared.getContentType() != null;
    return new Slot(
        content, keys, isDirect ? Optional.of(declared) : Optional.empty(), /* isField= */ false);
  }

  private static final class Carrier extends BeanProperty.Std {
    private static final long serialVersionUID = 1L;

    private final transient BeanProperty original;
    private final transient Optional<Slot> slot;

    Carrier(BeanProperty original, Optional<Slot> slot) {
      super(
          original.getFullName(),
          original.getType(),
          original.getWrapperName(),
          original.getMember(),
          original.getMetadata());
      this.original = original;
      this.slot = slot;
    }

    @Override
    public <A extends Annotation> A getContextAnnotation(Class<A> type) {
      return original.getContextAnnotation(type);
    }
  }
}
