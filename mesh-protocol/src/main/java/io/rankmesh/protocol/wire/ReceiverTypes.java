package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import io.rankmesh.protocol.wire.FieldIntrospector.FieldSerializer;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.function.Function;

/**
 * Writes a property as the type of the parameter, setter or field that receives it. If the getter
 * returns something else, such as an Optional for a nullable field, the field supplies the value.
 */
final class ReceiverTypes extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  private final DeserializationConfig receiver;
  private final transient Function<JavaType, DeclaredType> declaredTypes;

  ReceiverTypes(DeserializationConfig receiver, Function<JavaType, DeclaredType> declaredTypes) {
    this.receiver = receiver;
    this.declaredTypes = declaredTypes;
  }

  @Override
  public List<BeanPropertyWriter> changeProperties(
      SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> writers) {
    if (bean.findPOJOBuilder() == null) {
      for (BeanPropertyDefinition property : receiver.introspect(bean.getType()).findProperties()) {
        writers.replaceAll(
            writer ->
                writer.getName().equals(property.getName()) && differ(writer, property)
                    ? writerFor(property, writer, bean)
                    : writer);
      }
    }
    return writers;
  }

  private boolean differ(BeanPropertyWriter writer, BeanPropertyDefinition property) {
    AnnotatedMember getter = writer.getMember();
    AnnotatedMember mutator = property.getMutator();
    if (mutator == null
        || FieldIntrospector.typeOf(getter).isEmpty()
        || FieldIntrospector.typeOf(mutator).isEmpty()
        || receiver.getAnnotationIntrospector().findSerializationConverter(getter) != null) {
      return false;
    }
    return !getter.getType().equals(property.getPrimaryType());
  }

  private BeanPropertyWriter writerFor(
      BeanPropertyDefinition property, BeanPropertyWriter original, BeanDescription bean) {
    JavaType type = boxed(property.getPrimaryType());
    boolean getterFits = boxed(original.getType()).isTypeOrSubTypeOf(type.getRawClass());
    AnnotatedMember source =
        getterFits || !property.hasField() ? original.getMember() : property.getField();
    DeclaredType declared = declaredTypes.apply(type);
    return new BeanPropertyWriter(
        property,
        source,
        bean.getClassAnnotations(),
        type,
        new FieldSerializer(value -> declared),
        null,
        null,
        original.willSuppressNulls(),
        null,
        original.getViews());
  }

  private JavaType boxed(JavaType type) {
    return type.isPrimitive()
        ? receiver.constructType(MethodType.methodType(type.getRawClass()).wrap().returnType())
        : type;
  }
}
