package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.rankmesh.protocol.routing.Payload;
import java.io.EOFException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The CBOR format of user values. Jackson takes objects apart and creates them. Each field, each
 * element of a container, and the value itself go through their {@link DeclaredType}, which adds
 * what Jackson alone would lose: the classes of values whose declared type does not tell them, map
 * keys that are not text, and packed arrays.
 */
final class ValueFormat {
  private final ObjectMapper mapper;
  private final ObjectReader reader;
  private final Variants variants;
  private final Map<JavaType, DeclaredType> declaredTypes = new ConcurrentHashMap<>();
  private final DeclaredType root;

  /** Takes over a mapper that has not been used yet. */
  ValueFormat(ObjectMapper mapper, AllowedTypes types, AkkaSerializers registry) {
    mapper.setAnnotationIntrospector(
        AnnotationIntrospectorPair.create(
            mapper.getSerializationConfig().getAnnotationIntrospector(),
            new FieldIntrospector(mapper.getDeserializationConfig(), this::declared)));
    mapper.setSerializerFactory(
        mapper
            .getSerializerFactory()
            .withSerializerModifier(
                new ReceiverTypes(mapper.getDeserializationConfig(), this::declared)));
    this.mapper = mapper;
    this.reader = mapper.reader();
    this.variants = new Variants(mapper, types, registry, this::declared);
    this.root = declared(TypeFactory.unknownType());
  }

  private DeclaredType declared(JavaType type) {
    return declaredTypes.computeIfAbsent(type, key -> new DeclaredType(key, variants));
  }

  /** Returns the name by which {@link #read} knows the type of the value. */
  String nameOf(Object value) {
    return root.variantOf(value).name();
  }

  void write(Object value, PayloadOutput out) throws IOException {
    try (JsonGenerator generator = mapper.createGenerator(out)) {
      root.variantOf(value).form().write(value, generator, mapper.getSerializerProviderInstance());
    }
  }

  Object read(Payload payload) throws IOException {
    Form form = root.formNamed(payload.manifest());
    return Attachments.offer(payload, reader, attached -> read(form, payload.bytes(), attached));
  }

  private Object read(Form form, byte[] bytes, ObjectReader attached) throws IOException {
    try (JsonParser parser = attached.createParser(bytes)) {
      parser.setCodec(attached);
      if (parser.nextToken() == null) {
        throw new EOFException("it has no bytes");
      }
      DeserializationContext context =
          ((DefaultDeserializationContext) mapper.getDeserializationContext())
              .createInstance(attached.getConfig(), parser, null);
      Object value = form.read(parser, context);
      context.checkUnresolvedObjectId();
      return value;
    }
  }
}
