package io.rankmesh.it.upgrade;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.rankmesh.internal.protocol.Since;
import io.rankmesh.internal.wire.WireNames;
import io.rankmesh.protocol.proc.ProcMessage;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes types as Jackson writes them, in the lines of {@code protocol.txt}. Each line has the
 * name of a type on the wire, a kind of fact, and the details:
 *
 * <pre>
 * system.stop message
 * system.stop property gracePeriod: Optional&lt;Duration&gt;
 * stop-scope variant stop-scope.worlds
 * wait-reason variant NO_ROOM
 * wait-reason fallback UNRECOGNIZED
 * world-id value String
 * </pre>
 */
final class ProtocolListing {
  private final ObjectMapper mapper;
  private final SortedSet<String> lines = new TreeSet<>();
  private final Set<JavaType> described = new HashSet<>();
  private final Map<String, Class<?>> owners = new HashMap<>();

  ProtocolListing(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  SortedSet<String> lines() {
    return lines;
  }

  /**
   * Adds a record, with all types that it contains.
   *
   * @param kind {@code message} or {@code stored}
   */
  void add(Class<?> record, String kind) {
    lines.add(describe(mapper.constructType(record)) + " " + kind);
  }

  /** Adds the lines of a type, and returns its name. */
  String describe(JavaType type) {
    Class<?> raw = type.getRawClass();
    boolean isOwn = raw.getName().startsWith("io.rankmesh.");
    if (isOwn && described.add(type)) {
      describeContent(type);
    }
    List<JavaType> arguments = type.getBindings().getTypeParameters();
    String name = isOwn ? nameOf(raw) : raw.getSimpleName();
    return arguments.isEmpty()
        ? name
        : arguments.stream()
            .map(argument -> raw == ActorRef.class ? receivedType(argument) : describe(argument))
            .collect(Collectors.joining(", ", name + "<", ">"));
  }

  private String receivedType(JavaType type) {
    return type.isJavaLangObject() ? "?" : nameOf(type.getRawClass());
  }

  private void describeContent(JavaType type) {
    Class<?> raw = type.getRawClass();
    String name = nameOf(raw);
    BeanDescription bean = mapper.getSerializationConfig().introspect(type);
    if (raw.isEnum()) {
      Arrays.stream(raw.getEnumConstants()).forEach(each -> addConstant(name, (Enum<?>) each));
    } else if (bean.findJsonValueAccessor() != null) {
      lines.add(name + " value " + describe(bean.findJsonValueAccessor().getType()));
    } else if (raw.isSealed()) {
      variants(raw).forEach(variant -> addVariant(name, variant));
    } else {
      lines.add(name + " record");
      bean.findProperties().stream()
          .filter(BeanPropertyDefinition::couldSerialize)
          .forEach(property -> addProperty(name, property));
    }
  }

  private void addProperty(String owner, BeanPropertyDefinition property) {
    JavaType type = property.getPrimaryType();
    lines.add("%s property %s: %s".formatted(owner, property.getName(), describe(type)));
    // An older sender can't read a new kind of reply. A proc, in contrast, may ignore a message.
    if (property.getName().equals("replyTo")
        && !type.containedType(0).hasRawClass(ProcMessage.class)) {
      describe(type.containedType(0));
    }
  }

  private void addVariant(String union, Class<?> variant) {
    String name = describe(mapper.constructType(variant));
    addAlternative(union, name, name.endsWith(WireNames.UNRECOGNIZED), variant);
  }

  private void addConstant(String type, Enum<?> constant) {
    Field field =
        Arrays.stream(constant.getDeclaringClass().getFields())
            .filter(each -> each.getName().equals(constant.name()))
            .findFirst()
            .orElseThrow();
    String name = mapper.valueToTree(constant).asText();
    addAlternative(type, name, field.isAnnotationPresent(JsonEnumDefaultValue.class), field);
  }

  private void addAlternative(String type, String name, boolean isFallback, AnnotatedElement code) {
    String since =
        Optional.ofNullable(code.getAnnotation(Since.class))
            .map(it -> " since " + it.value())
            .orElse("");
    lines.add(type + " variant " + name + since);
    if (isFallback) {
      lines.add(type + " fallback " + name);
    }
  }

  private static Stream<Class<?>> variants(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(ProtocolListing::variants)
        : Stream.of(type);
  }

  private String nameOf(Class<?> type) {
    String name =
        WireNames.of(type)
            .filter(it -> it.matches("[a-z0-9.-]+"))
            .orElseThrow(() ->
                new AssertionError(
                    type.getName()
                        + " is part of the protocol, so it needs a name in lower case that will"
                        + " never change, such as @JsonTypeName(\"host.stop-world\")"));
    Class<?> first = owners.computeIfAbsent(name, any -> type);
    if (first != type) {
      throw new AssertionError("%s and %s are both named %s".formatted(first, type, name));
    }
    return name;
  }
}
