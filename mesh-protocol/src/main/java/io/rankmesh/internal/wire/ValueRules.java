package io.rankmesh.internal.wire;

import akka.Done;
import akka.pattern.StatusReply;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.impl.ClassNameIdResolver;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.EnumSerializer;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import java.lang.reflect.Modifier;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the objects of a class arrive as they are in a {@link Slot}, and returns either
 * their serializer or one that refuses them. Where the application has told Jackson how to write or
 * read a class, that is trusted.
 */
final class ValueRules {
  /** The classes that Jackson recognizes without a declared type. */
  private static final Set<Class<?>> SELF_DESCRIBING =
      Set.of(String.class, Integer.class, Double.class, Boolean.class);

  private static final String AKKA_REMEDY = "send what it holds in a record of your own";

  /** Finds Jackson's serializer, which has the content of a value checked for the given slot. */
  interface Lookup {
    JsonSerializer<Object> find(Optional<Slot> content) throws JsonMappingException;
  }

  /** A class of objects in a slot. */
  record Use(
      Slot slot, JavaType type, BeanProperty property, SerializerProvider provider, Lookup lookup) {
    Class<?> actual() {
      Class<?> raw = type.getRawClass();
      // A constant with a body has a class of its own.
      return type.isEnumImplType() && !raw.isEnum() ? raw.getSuperclass() : raw;
    }

    /** Returns Jackson's serializer, with no checks of what the value holds outside of fields. */
    JsonSerializer<Object> writer() throws JsonMappingException {
      return lookup.find(Optional.empty());
    }

    JsonSerializer<Object> containerWriter() throws JsonMappingException {
      return lookup.find(slot.content());
    }
  }

  private final ValueReceiver receiver;
  private final JdkValues jdk;
  private final UserClasses users;

  ValueRules(ValueReceiver receiver) {
    this.receiver = receiver;
    this.jdk = new JdkValues(receiver);
    this.users = new UserClasses(receiver);
  }

  JsonSerializer<Object> writer(Use use) throws JsonMappingException {
    Class<?> actual = use.actual();
    JavaType declared = use.slot().declared();
    if (actual.isHidden()) {
      return Guard.refusing("it contains a lambda; send a record that describes it");
    }
    // Another type than the declared one is the result of the application's converter or getter.
    if ((SELF_DESCRIBING.contains(actual) && declared.hasRawClass(actual))
        || actual.isPrimitive()
        || !declared.isTypeOrSuperTypeOf(actual)) {
      return use.writer();
    }
    Optional<ValueReceiver.TypeIds> ids = receiver.typeIds(use.slot(), use.property());
    return ids.isPresent() ? named(use, ids.get()) : readAs(use, declared);
  }

  /** Checks a value whose class the message names. */
  private JsonSerializer<Object> named(Use use, ValueReceiver.TypeIds ids)
      throws JsonMappingException {
    Class<?> actual = use.actual();
    if (SELF_DESCRIBING.contains(actual)) {
      return use.writer();
    }
    if (use.type().isConcrete() && !receiver.finds(ids, actual)) {
      return Guard.refusing(
          ids.writer().getTypeIdResolver() instanceof ClassNameIdResolver
              ? String.valueOf(AllowedTypes.refusal(actual).getMessage())
              : "the receiver would not know the name of %s; list it in the @JsonSubTypes of %s"
                  .formatted(actual.getName(), use.slot().declared().getRawClass().getName()));
    }
    JavaType type = use.type().hasRawClass(actual) ? use.type() : use.type().getSuperClass();
    return readAs(new Use(Slot.of(type), type, use.property(), use.provider(), use.lookup()), type);
  }

  /** Checks a value that the receiver reads as the given type. */
  private JsonSerializer<Object> readAs(Use use, JavaType declared) throws JsonMappingException {
    Class<?> actual = use.actual();
    Optional<JsonDeserializer<Object>> reader = receiver.findReader(declared);
    if (reader.filter(ValueRules::isConfigured).isPresent() || hasConfiguredWriter(use)) {
      return use.writer();
    }
    if (Surrogate.TYPES.containsKey(declared.getRawClass())) {
      // Some versions of Jackson resolve an unresolved socket address.
      return Surrogate.writer(
          actual == InetSocketAddress.class ? jdk.writer(use, reader) : use.writer());
    }
    if (actual.isArray() && declared.isArrayType()) {
      return jdk.container(use);
    }
    if (isCollection(actual)
        && (isCollection(declared.getRawClass()) || declared.hasRawClass(Iterable.class))
        && !(rawWriter(use).orElse(null) instanceof JsonValueSerializer)) {
      return CollectionForms.writer(use, reader, jdk.container(use), users);
    }
    if (JdkValues.isJdk(actual) && !actual.isEnum()) {
      return jdk.writer(use, reader);
    }
    return ofApplication(use, reader);
  }

  private JsonSerializer<Object> ofApplication(Use use, Optional<JsonDeserializer<Object>> found)
      throws JsonMappingException {
    Class<?> actual = use.actual();
    JavaType declared = use.slot().declared();
    if (Throwable.class.isAssignableFrom(actual)) {
      return Guard.refusing(JdkValues.refusal(actual));
    }
    if (actual == StatusReply.class) {
      return Guard.refusing("a StatusReply can only be a whole reply; " + AKKA_REMEDY);
    }
    Optional<JsonSerializer<Object>> raw = rawWriter(use);
    boolean hasJsonValue = raw.orElse(null) instanceof JsonValueSerializer;
    // A module or an annotation may have mapped the declared type to another class.
    Class<?> arrives =
        found.orElse(null) instanceof BeanDeserializer bean
            ? bean.handledType()
            : declared.getRawClass();
    if (found.orElse(null) instanceof AbstractDeserializer || arrives != actual) {
      boolean hasFactory =
          found.orElse(null) instanceof BeanDeserializer bean
              && bean.getValueInstantiator().canInstantiate()
              && (Modifier.isAbstract(arrives.getModifiers())
                  || (hasJsonValue && UserClasses.hasFactory(bean)));
      return hasFactory ? use.writer() : Guard.refusing(lostClass(actual, arrives));
    }
    if (actual.isEnum()) {
      boolean isByName = (JsonSerializer<?>) raw.orElse(null) instanceof EnumSerializer;
      return isByName || found.isEmpty() ? use.writer() : users.withConstants(use, found.get());
    }
    if (found.isEmpty()) {
      return users.unreadable(use);
    }
    if (!(found.get() instanceof BeanDeserializer reader)) {
      return use.writer();
    }
    if (hasJsonValue) {
      return users.withJsonValue(use, reader);
    }
    if (raw.isEmpty()
        || raw.get() instanceof BeanSerializerBase
        || raw.get() instanceof UnknownSerializer) {
      return users.withFields(use, reader);
    }
    // Jackson writes a Number, a Date or an Iterator as such, and ignores the fields of its class.
    if (Iterator.class.isAssignableFrom(actual) || Iterable.class.isAssignableFrom(actual)) {
      return Guard.refusing(JdkValues.refusal(actual));
    }
    return UserClasses.jdkParent(actual).isPresent() || Map.Entry.class.isAssignableFrom(actual)
        ? jdk.tried(use, reader)
        : use.writer();
  }

  /** Returns why an object can't be sent where another class is declared. */
  static String lostClass(Class<?> actual, Class<?> declared) {
    String remedy;
    if (actual.getName().startsWith(Done.class.getPackageName() + ".")) {
      remedy = AKKA_REMEDY;
    } else if (actual.isAnonymousClass() || actual.isLocalClass()) {
      remedy = "send an object of a top-level or static class, and declare the field as that class";
    } else if (JdkValues.isJdk(declared)) {
      remedy = "declare the field as that class, or send a record of its data";
    } else {
      remedy =
          "declare the field as that class or as a sealed interface of records, or give %s @JsonTypeInfo(use = NAME) and @JsonSubTypes"
              .formatted(declared.getSimpleName());
    }
    return "a %s would lose its class, because the receiver reads a %s; %s"
        .formatted(actual.getTypeName(), declared.getTypeName(), remedy);
  }

  private static boolean isCollection(Class<?> type) {
    return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
  }

  static boolean isConfigured(JsonDeserializer<?> reader) {
    return !ValueReceiver.isStandard(reader)
        || reader instanceof BuilderBasedDeserializer
        || reader instanceof StdDelegatingDeserializer;
  }

  private static boolean hasConfiguredWriter(Use use) {
    Class<?> actual = use.actual();
    if (JdkValues.isJdk(actual)) {
      if (use.provider().getConfig().findMixInClassFor(actual) != null) {
        return true;
      }
    } else {
      BeanDescription bean = use.provider().getConfig().introspectClassAnnotations(use.type());
      if (bean.getClassAnnotations().has(JsonSerialize.class)
          || JsonSerializable.class.isAssignableFrom(actual)) {
        return true;
      }
    }
    return rawWriter(use)
        .filter(writer ->
            !ValueReceiver.isStandard(writer) || writer instanceof StdDelegatingSerializer)
        .isPresent();
  }

  /** Returns Jackson's serializer for a class. It has none for most classes of the JDK. */
  private static Optional<JsonSerializer<Object>> rawWriter(Use use) {
    try {
      return Optional.of(use.provider().findValueSerializer(use.type()));
    } catch (JsonMappingException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the serializer of the keys of a map, which are written as text. */
  JsonSerializer<Object> keyWriter(JavaType declared, JsonSerializer<Object> writer) {
    Class<?> type = declared.getRawClass();
    Optional<KeyDeserializer> reader = receiver.keyReader(declared);
    if (reader.isEmpty()) {
      return Guard.refusing(
          "a key of the type %s can't be read from text; %s"
              .formatted(type.getTypeName(), ValueModule.KEY_REMEDY));
    }
    if (!ValueReceiver.isStandard(writer)
        || !ValueReceiver.isStandard(reader.get())
        || type.isEnum()) {
      return writer;
    }
    if (JdkValues.isJdk(type)) {
      return jdk.keyWriter(type, writer, reader.get());
    }
    if (declared.isFinal() || declared.isAbstract()) {
      return writer;
    }
    return new Guard(
        writer,
        (key, out, _) -> {
          if (key.getClass() != type) {
            throw Guard.refusal(
                out,
                "a key of the class %s would arrive as a %s; declare the keys as that class, or send a list of records"
                    .formatted(key.getClass().getName(), type.getName()));
          }
        });
  }
}
