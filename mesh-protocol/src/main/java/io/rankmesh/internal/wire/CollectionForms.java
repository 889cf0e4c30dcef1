package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import io.rankmesh.internal.wire.ValueRules.Use;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the {@link CollectionKind} of a collection, if it is not the one that Jackson
 * creates for the declared type. There are two forms, for the sake of versions without kinds:
 *
 * <ul>
 *   <li>A CBOR tag, which they skip, if they still get the right elements and lookups.
 *   <li>Otherwise {@code {kind: elements}} for a collection and {@code [kind, entries]} for a map,
 *       which they refuse, because they expect the other bracket.
 * </ul>
 */
final class CollectionForms {
  /** The tag of the first kind. CBOR has assigned no meaning to this range. */
  private static final int FIRST_TAG = 28_000;

  private static final List<CollectionKind> TAGGED =
      List.of(
          CollectionKind.SET,
          CollectionKind.ENUM,
          CollectionKind.SORTED,
          CollectionKind.REVERSED,
          CollectionKind.HEAP,
          CollectionKind.HEAP_REVERSED);

  private CollectionForms() {}

  /** Returns the serializer for the collections or maps in a slot. */
  static JsonSerializer<Object> writer(
      Use use,
      Optional<JsonDeserializer<Object>> reader,
      JsonSerializer<Object> elements,
      UserClasses users)
      throws JsonMappingException {
    Class<?> declared = use.slot().declared().getRawClass();
    JsonDeserializer<?> jacksons =
        reader.orElse(null) instanceof Reader kinds ? kinds.getDelegatee() : reader.orElse(null);
    ValueInstantiator creator =
        jacksons instanceof ValueInstantiator.Gettable has ? has.getValueInstantiator() : null;
    if (creator != null && !creator.canInstantiate() && !creator.canCreateUsingArrayDelegate()) {
      return Guard.refusing(
          "the receiver can't create a %s; declare the field as a List, a Queue, a Set or a Map"
              .formatted(declared.getName()));
    }
    if (JdkValues.isJdk(declared)) {
      return new Writer(use.slot().declared(), elements);
    }
    if (creator != null && !creator.canCreateUsingDefault()) {
      return elements; // the application's @JsonCreator builds it
    }
    Optional<String> lost =
        UserClasses.stateFields(declared).stream().findFirst().map(field -> field.getName());
    if (lost.isPresent()) {
      return Guard.refusing(
          "a %s would lose its field %s, because only its elements are sent; send a record with both"
              .formatted(declared.getName(), lost.get()));
    }
    return new Guard(
        creator != null && use.actual() == declared
            ? users.withElements(use, elements, reader.orElseThrow(), creator)
            : elements,
        (value, out, _) -> {
          if (value.getClass() != declared && !declared.isInterface()) {
            throw Guard.refusal(out, ValueRules.lostClass(value.getClass(), declared));
          }
        });
  }

  /**
   * Lets a container write the classes of its elements, if its field asks for that. Jackson does so
   * after the lookup, but could not once the serializer is wrapped.
   */
  @SuppressWarnings("unchecked") // Jackson's serializers take any object
  static JsonSerializer<Object> withTypeIds(Use use, JsonSerializer<Object> writer) {
    JavaType content = use.type().getContentType();
    return content != null
            && content.<Object>getTypeHandler() instanceof TypeSerializer ids
            && writer instanceof ContainerSerializer<?> container
        ? (JsonSerializer<Object>) container.withValueTypeSerializer(ids)
        : writer;
  }

  private static final class Writer extends Guard {
    private final JavaType declared;
    private final CollectionKind usual;

    /** Whether the declared type has methods that depend on a comparator, such as first or poll. */
    private final boolean showsOrder;

    /** The last class whose objects all have the usual kind. Threads may overwrite each other. */
    private @Nullable Class<?> known;

    Writer(JavaType declared, JsonSerializer<Object> elements) {
      super(elements, (_, _, _) -> {});
      this.declared = declared;
      this.usual = CollectionKind.ofDeclared(declared.getRawClass());
      this.showsOrder = usual == CollectionKind.SORTED || declared.isTypeOrSubTypeOf(Queue.class);
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (value.getClass() == known) {
        writer.serialize(value, out, provider);
        return;
      }
      CollectionKind kind = kindOf(value, out);
      if (kind == usual) {
        if (CollectionKind.isFixed(value.getClass())) {
          known = value.getClass();
        }
        writer.serialize(value, out, provider);
      } else if (TAGGED.contains(kind) && !showsOrder) {
        if (out instanceof CBORGenerator cbor) {
          cbor.writeTag(FIRST_TAG + kind.ordinal());
        }
        writer.serialize(value, out, provider);
      } else if (kind.create(declared).isEmpty()) {
        throw refusal(out, ValueRules.lostClass(value.getClass(), declared.getRawClass()));
      } else if (value instanceof Map) {
        out.writeStartArray();
        out.writeString(kind.name());
        writer.serialize(value, out, provider);
        out.writeEndArray();
      } else {
        out.writeStartObject();
        out.writeFieldName(kind.name());
        writer.serialize(value, out, provider);
        out.writeEndObject();
      }
    }

    private static CollectionKind kindOf(Object value, JsonGenerator out) throws IOException {
      try {
        return CollectionKind.of(value);
      } catch (CollectionKind.Unsupported e) {
        throw refusal(out, String.valueOf(e.getMessage()));
      }
    }
  }

  /** Lets Jackson's deserializer fill a collection of the kind that was sent. */
  static final class Reader extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final JavaType declared;

    Reader(JsonDeserializer<?> jacksons, JavaType declared) {
      super(jacksons);
      this.declared = declared;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> jacksons) {
      return new Reader(jacksons, declared);
    }

    /** Only now is the declared type known. Until here, it was the class that Jackson creates. */
    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property)
        throws JsonMappingException {
      JavaType asked = context.getContextualType();
      JavaType type =
          asked != null && (asked.isContainerType() || asked.hasRawClass(Iterable.class))
              ? asked
              : declared;
      JsonDeserializer<?> jacksons =
          context.handleSecondaryContextualization(_delegatee, property, type);
      return type.isTypeOrSubTypeOf(List.class) ? jacksons : new Reader(jacksons, type);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      boolean isMap = declared.isMapLikeType();
      if (in.hasToken(isMap ? JsonToken.START_ARRAY : JsonToken.START_OBJECT)) {
        return readNamed(in, context);
      }
      int tag = in instanceof CBORParser cbor ? cbor.getCurrentTag() : -1;
      if (tag < FIRST_TAG) {
        return super.deserialize(in, context);
      }
      Optional<Object> empty =
          TAGGED.stream()
              .filter(kind -> FIRST_TAG + kind.ordinal() == tag)
              .findFirst()
              .flatMap(kind -> kind.create(declared));
      return empty.isPresent()
          ? deserialize(in, context, empty.get())
          : super.deserialize(in, context);
    }

    private Object readNamed(JsonParser in, DeserializationContext context) throws IOException {
      in.nextToken();
      String name = in.getText();
      Optional<Object> empty =
          Arrays.stream(CollectionKind.values())
              .filter(kind -> kind.name().equals(name))
              .findFirst()
              .flatMap(kind -> kind.create(declared));
      if (empty.isPresent()) {
        in.nextToken();
        Object filled = deserialize(in, context, empty.get());
        JsonToken end = in.nextToken();
        if (end != null && end.isStructEnd()) {
          return filled;
        }
      }
      return context.reportInputMismatch(
          declared,
          "written as another type than %s; use the same version of the class on both sides",
          declared.getRawClass().getName());
    }
  }
}
