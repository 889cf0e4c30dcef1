package io.rankmesh.internal.wire;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.rankmesh.internal.wire.ValueRules.Use;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the receiver can create an object of the application's class, with all its state. */
final class UserClasses {
  private static final String CONSTRUCTOR_REMEDY =
      "make it a record, or give it a constructor without parameters, or a @JsonCreator with a @JsonProperty for each field";

  /** For each class, the methods that do more than return the field that they are named after. */
  private static final ClassValue<Set<String>> COMPUTING =
      new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
          return computingMethods(type);
        }
      };

  /** A field that is written by a getter which may return something else. */
  private record Derived(Field field, Method getter) {}

  private final ValueReceiver receiver;

  UserClasses(ValueReceiver receiver) {
    this.receiver = receiver;
  }

  /** Returns the nearest superclass from the JDK, unless that is Object, Record or Enum. */
  static Optional<Class<?>> jdkParent(Class<?> type) {
    return hierarchy(type)
        .filter(JdkValues::isJdk)
        .findFirst()
        .filter(parent -> parent != Object.class && parent != Record.class && parent != Enum.class);
  }

  private static Stream<Class<?>> hierarchy(Class<?> type) {
    return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass);
  }

  /** Returns the fields that the application has declared, and has not excluded from messages. */
  static List<Field> stateFields(Class<?> type) {
    return hierarchy(type)
        .filter(each -> !JdkValues.isJdk(each))
        .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
        .filter(field -> !field.isSynthetic() && !field.isAnnotationPresent(JsonIgnore.class))
        .toList();
  }

  /** Returns whether a static method creates the objects, which may then choose their class. */
  static boolean hasFactory(BeanDeserializer reader) {
    ValueInstantiator creator = reader.getValueInstantiator();
    return creator.getDelegateCreator() instanceof AnnotatedMethod
        || creator.getArrayDelegateCreator() instanceof AnnotatedMethod;
  }

  /** Refuses a class for which Jackson has no deserializer. */
  JsonSerializer<Object> unreadable(Use use) throws JsonMappingException {
    Class<?> type = use.actual();
    if (jdkParent(type).isPresent()) {
      return Guard.refusing(JdkValues.refusal(type));
    }
    JsonSerializer<Object> writer = use.writer();
    try {
      receiver.reader(use.type());
      return writer;
    } catch (JsonMappingException e) {
      String reason =
          "the receiver can't read a %s: %s; declare its fields as types that can be sent, and %s"
              .formatted(type.getName(), e.getOriginalMessage(), CONSTRUCTOR_REMEDY);
      return new Guard(
          writer,
          (value, out, provider) -> {
            // If a field is at fault, its own refusal says more.
            writer.serialize(value, out, provider);
            throw Guard.refusal(out, reason);
          });
    }
  }

  /** Returns the serializer of a class that is written as the value of its {@code @JsonValue}. */
  JsonSerializer<Object> withJsonValue(Use use, BeanDeserializer reader)
      throws JsonMappingException {
    ValueInstantiator creator = reader.getValueInstantiator();
    AnnotatedMember value =
        use.provider().getConfig().introspect(use.type()).findJsonValueAccessor();
    if (creator.canCreateUsingDelegate()
        || creator.canCreateUsingArrayDelegate()
        || creator.canCreateFromString()
        || creator.canCreateFromInt()
        || creator.canCreateFromLong()
        || creator.canCreateFromDouble()
        || creator.canCreateFromBoolean()
        || creator.canCreateFromBigInteger()
        || creator.canCreateFromBigDecimal()
        || mayHaveFields(value.getType())) {
      return use.lookup()
          .find(
              Optional.of(value.getType())
                  .filter(type -> !ValueModule.isGuessed(type))
                  .map(Slot::of));
    }
    return Guard.refusing(
        "the receiver can't create a %s from its @JsonValue; give it a @JsonCreator(mode = DELEGATING) for that value"
            .formatted(use.actual().getName()));
  }

  /** Returns whether a value may be written with names, which a constructor can take one by one. */
  private static boolean mayHaveFields(JavaType type) {
    return type.isMapLikeType()
        || type.isJavaLangObject()
        || (!type.isFinal()
            && !type.isCollectionLikeType()
            && !JdkValues.isJdk(type.getRawClass()));
  }

  /** Returns the serializer of an enum that is not written by name. Tries each constant once. */
  JsonSerializer<Object> withConstants(Use use, JsonDeserializer<Object> reader)
      throws JsonMappingException {
    JsonSerializer<Object> writer = use.writer();
    Set<Object> arriving = ConcurrentHashMap.newKeySet();
    return new Guard(
        writer,
        (value, out, _) -> {
          if (arriving.contains(value)) {
            return;
          }
          if (receiver.copy(value, writer, reader).filter(value::equals).isEmpty()) {
            throw Guard.refusal(
                out,
                "the receiver would not find the constant %s of %s; remove its @JsonFormat or @JsonValue, or write each constant differently and read it with a @JsonCreator"
                    .formatted(value, use.actual().getName()));
          }
          arriving.add(value);
        });
  }

  /** Returns the serializer of a collection that the receiver creates and then adds elements to. */
  JsonSerializer<Object> withElements(
      Use use,
      JsonSerializer<Object> writer,
      JsonDeserializer<Object> reader,
      ValueInstantiator creator)
      throws JsonMappingException {
    Object fresh = receiver.create(creator);
    boolean needsTrial =
        size(fresh) > 0
            || !hierarchy(fresh.getClass())
                .filter(each -> !JdkValues.isJdk(each))
                .allMatch(CollectionKind::addsNothing);
    String type = use.actual().getName();
    String remedy =
        fresh instanceof Map
            ? "send a copy in a field of the type Map"
            : "send a copy in a field of the type List or Set";
    return new Guard(
        writer,
        (value, out, _) -> {
          if (!comparatorClass(value).equals(comparatorClass(fresh))) {
            throw Guard.refusal(out, "a %s would lose its comparator; %s".formatted(type, remedy));
          }
          if (needsTrial
              && !ValueReceiver.isTrial(out)
              && receiver
                  .copy(value, writer, reader)
                  .filter(copy -> size(copy) == size(value))
                  .isEmpty()) {
            throw Guard.refusal(
                out,
                "the receiver can't create an empty %s and add the elements to it; %s"
                    .formatted(type, remedy));
          }
        });
  }

  private static int size(Object container) {
    return container instanceof Map<?, ?> map ? map.size() : ((Collection<?>) container).size();
  }

  /** A constructor may create a new comparator each time, which equals no other. */
  private static Optional<Class<?>> comparatorClass(Object container) {
    Comparator<?> order =
        switch (container) {
          case SortedMap<?, ?> map -> map.comparator();
          case SortedSet<?> set -> set.comparator();
          case PriorityQueue<?> queue -> queue.comparator();
          default -> null;
        };
    return Optional.ofNullable(order).map(Object::getClass);
  }

  /** Returns the serializer of a class that is written field by field. */
  JsonSerializer<Object> withFields(Use use, BeanDeserializer reader) throws JsonMappingException {
    Class<?> type = use.actual();
    ValueInstantiator creator = reader.getValueInstantiator();
    if (creator.canCreateUsingDelegate()) {
      return use.writer();
    }
    if (jdkParent(type).filter(UserClasses::hasFields).isPresent()) {
      return Guard.refusing(JdkValues.refusal(type));
    }
    if (!creator.canCreateUsingDefault() && !creator.canCreateFromObjectWith()) {
      boolean isInner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
      return Guard.refusing(
          "the receiver can't create a %s; %s"
              .formatted(type.getName(), isInner ? "make the class static" : CONSTRUCTOR_REMEDY));
    }
    JsonSerializer<Object> writer = use.writer();
    if (isScalaOrKotlin(type)) {
      return writer;
    }
    BeanDescription bean = use.provider().getConfig().introspect(use.type());
    Optional<String> lost = lostField(bean, reader);
    if (lost.isPresent()) {
      return Guard.refusing(lost.get());
    }
    List<Derived> derived = derivedFields(bean);
    List<String> remedies = remediesForDoubts(bean, reader);
    if (derived.isEmpty() && remedies.isEmpty()) {
      return writer;
    }
    List<Field> compared = remedies.isEmpty() ? List.of() : sentFields(bean, writer);
    Trial trial = new Trial(writer, reader, derived, compared, remedies);
    return new Guard(
        writer,
        (value, out, _) -> {
          if (!ValueReceiver.isTrial(out)) {
            trial.check(value, out);
          }
        });
  }

  /** Returns a remedy for each trait of a class that may keep some of its objects from arriving. */
  private List<String> remediesForDoubts(BeanDescription bean, BeanDeserializer reader) {
    List<String> remedies = new ArrayList<>();
    if (lacksArgument(bean, reader)) {
      remedies.add("name the parameters of its constructor after its fields, or make it a record");
    }
    for (SettableBeanProperty parameter : receiver.parameters(reader.getValueInstantiator())) {
      if (parameter.isIgnorable() && parameter.getType().isPrimitive()) {
        remedies.add(
            "give the ignored parameter %s a type that can be null, such as Integer"
                .formatted(parameter.getName()));
      }
    }
    for (BeanPropertyDefinition property : bean.findProperties()) {
      // Such a setter may overwrite a field that has already been read.
      if (property.hasGetter()
          && property.hasSetter()
          && !property.hasField()
          && reader.findProperty(property.getFullName()) != null) {
        remedies.add("give %s() @JsonIgnore".formatted(property.getGetter().getName()));
      }
    }
    // A field that is left out keeps its initial value. Records leave nothing out.
    if (!bean.getBeanClass().isRecord()
        && (bean.getClassAnnotations().has(JsonInclude.class)
            || bean.findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .anyMatch(
                    property -> !property.findInclusion().equals(JsonInclude.Value.empty())))) {
      remedies.add("remove its @JsonInclude");
    }
    return remedies;
  }

  /** Returns the fields that are written, unless the application has configured how. */
  private static List<Field> sentFields(BeanDescription bean, JsonSerializer<Object> writer) {
    Set<String> names = new HashSet<>();
    writer
        .properties()
        .forEachRemaining(
            property -> Slot.find(property).ifPresent(_ -> names.add(property.getName())));
    return bean.findProperties().stream()
        .filter(property -> property.hasField() && names.contains(property.getName()))
        .map(property -> property.getField().getAnnotated())
        .filter(Field::trySetAccessible)
        .toList();
  }

  private static boolean hasFields(Class<?> type) {
    return hierarchy(type)
        .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
        .anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
  }

  /** Their compilers add fields and accessors, which their Jackson modules know about. */
  private static boolean isScalaOrKotlin(Class<?> type) {
    return scala.Product.class.isAssignableFrom(type)
        || Stream.<Class<?>>iterate(type, each -> each != null, Class::getEnclosingClass)
            .flatMap(each -> Arrays.stream(each.getAnnotations()))
            .map(annotation -> annotation.annotationType().getName())
            .anyMatch(name -> name.equals("kotlin.Metadata") || name.startsWith("scala.reflect."));
  }

  private static Optional<String> lostField(BeanDescription bean, BeanDeserializer reader) {
    String type = bean.getBeanClass().getName();
    Set<String> names = new HashSet<>();
    for (Field field : stateFields(bean.getBeanClass())) {
      if (!names.add(field.getName())) {
        return Optional.of(
            "a %s would lose the field %s of %s, which a subclass hides; rename one of the two"
                .formatted(type, field.getName(), field.getDeclaringClass().getName()));
      }
    }
    if (Arrays.stream(bean.getBeanClass().getAnnotations())
        .anyMatch(each -> each.annotationType().isAnnotationPresent(JacksonAnnotation.class))) {
      return Optional.empty();
    }
    return bean.findProperties().stream()
        .filter(property -> property.hasField() && !property.isExplicitlyIncluded())
        .filter(property -> property.getField().getAllAnnotations().size() == 0)
        .filter(property -> !property.getField().isTransient())
        .filter(property -> reader.findProperty(property.getFullName()) == null)
        .findFirst()
        .map(property ->
            "the receiver can't set the field %s of %s; give it @JsonProperty, or make it transient"
                .formatted(property.getName(), type));
  }

  /** Returns whether the constructor has a parameter for which nothing is written. */
  private static boolean lacksArgument(BeanDescription bean, BeanDeserializer reader) {
    Set<String> written =
        bean.findProperties().stream()
            .filter(BeanPropertyDefinition::couldSerialize)
            .map(BeanPropertyDefinition::getName)
            .collect(Collectors.toSet());
    List<SettableBeanProperty> parameters = new ArrayList<>();
    reader.creatorProperties().forEachRemaining(parameters::add);
    return parameters.stream().anyMatch(parameter -> !written.contains(parameter.getName()));
  }

  private static List<Derived> derivedFields(BeanDescription bean) {
    List<Derived> derived = new ArrayList<>();
    for (Field field : stateFields(bean.getBeanClass())) {
      bean.findProperties().stream()
          .filter(property -> property.getInternalName().equals(field.getName()))
          .filter(BeanPropertyDefinition::hasGetter)
          .map(property -> property.getGetter().getAnnotated())
          .filter(getter -> COMPUTING.get(getter.getDeclaringClass()).contains(getter.getName()))
          .filter(getter -> getter.trySetAccessible() && field.trySetAccessible())
          .forEach(getter -> derived.add(new Derived(field, getter)));
    }
    return derived;
  }

  private static Set<String> computingMethods(Class<?> type) {
    try (InputStream in =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      if (in != null) {
        return ClassFile.of().parse(in.readAllBytes()).methods().stream()
            .filter(method -> method.methodType().stringValue().startsWith("()"))
            .filter(method -> !returnsField(method))
            .map(method -> method.methodName().stringValue())
            .collect(Collectors.toUnmodifiableSet());
      }
    } catch (IOException | IllegalArgumentException e) {
      // Without its code, any method may compute.
    }
    return Arrays.stream(type.getDeclaredMethods())
        .map(Method::getName)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static boolean returnsField(MethodModel method) {
    List<?> code =
        method.code().stream()
            .flatMap(CodeModel::elementStream)
            .filter(Instruction.class::isInstance)
            .toList();
    String name = method.methodName().stringValue();
    return code.size() == 3
        && code.get(1) instanceof FieldInstruction read
        && (name.equals(read.name().stringValue())
            || name.equalsIgnoreCase("get" + read.name().stringValue()));
  }

  /** Reads an object back, where its class alone does not tell whether it arrives as it is. */
  private final class Trial {
    private final JsonSerializer<Object> writer;
    private final BeanDeserializer reader;
    private final List<Derived> derived;
    private final List<Field> compared;
    private final List<String> remedies;

    Trial(
        JsonSerializer<Object> writer,
        BeanDeserializer reader,
        List<Derived> derived,
        List<Field> compared,
        List<String> remedies) {
      this.writer = writer;
      this.reader = reader;
      this.derived = derived;
      this.compared = compared;
      this.remedies = remedies;
    }

    void check(Object value, JsonGenerator out) throws IOException {
      try {
        List<Derived> differing = new ArrayList<>();
        for (Derived each : derived) {
          if (!receiver.areAlike(each.getter().invoke(value), each.field().get(value))) {
            differing.add(each);
          }
        }
        if (differing.isEmpty() && remedies.isEmpty()) {
          return;
        }
        String type = value.getClass().getName();
        String remedy = remedies.isEmpty() ? CONSTRUCTOR_REMEDY : String.join(", and ", remedies);
        Optional<Object> copy = receiver.copy(value, writer, reader);
        if (copy.isEmpty()) {
          throw Guard.refusal(
              out, "the receiver can't create a %s from its fields; %s".formatted(type, remedy));
        }
        for (Derived each : differing) {
          Object held = each.field().get(value);
          // A getter may fill in a default for null.
          if (!receiver.areAlike(each.getter().invoke(value), each.getter().invoke(copy.get()))
              || (held != null && !receiver.areAlike(held, each.field().get(copy.get())))) {
            throw Guard.refusal(
                out,
                "the field %s of %s would change, because %s() returns another value; give that method another name"
                    .formatted(each.field().getName(), type, each.getter().getName()));
          }
        }
        for (Field field : compared) {
          if (differing.stream().noneMatch(each -> each.field().equals(field))
              && !receiver.areAlike(field.get(value), field.get(copy.get()))) {
            throw Guard.refusal(
                out,
                "the field %s of %s would change; %s".formatted(field.getName(), type, remedy));
          }
        }
      } catch (ReflectiveOperationException e) {
        throw new IOException(e);
      }
    }
  }
}
