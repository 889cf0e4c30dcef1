package io.rankmesh.internal.proc.inspection;

import akka.actor.typed.Behavior;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.adapter.ActorAdapter;
import akka.actor.typed.javadsl.BehaviorBuilder;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.util.LineNumbers;
import akka.util.LineNumbers$;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scala.Option;

/**
 * Finds the source lines with which an actor handles a type of message, such as {@code
 * Trainer.java:41-47}. An idle actor that owes an answer has no stack, so these lines are the place
 * to look at.
 *
 * <p>Akka keeps the functions of a behaviour in private fields, and can tell the lines of a
 * serializable function. Those of {@code Behaviors.receiveMessage} are not serializable. For them,
 * a method with a parameter of the message's type is searched in the class that has the function.
 * Not thread-safe.
 */
final class MessageHandlers {
  /** More than the objects of any ordinary behaviour. */
  private static final int MAX_OBJECTS = 500;

  /** Rank of a method without a parameter for messages. */
  private static final int UNRELATED = 2;

  private final Map<Place, Optional<String>> known = new HashMap<>();

  /** A message in a function of the user. */
  private record Place(Class<?> function, Class<?> messages, String messageType) {}

  /**
   * Returns the lines that handle a message; empty if they can't be determined.
   *
   * @param messages class of all messages of the actor
   * @param messageType simple name of the message's class
   */
  Optional<String> find(akka.actor.Actor actor, Class<?> messages, String messageType) {
    return actor instanceof ActorAdapter<?> adapter && adapter.currentBehavior() != null
        ? find(adapter.currentBehavior(), messages, messageType)
        : Optional.empty();
  }

  Optional<String> find(Behavior<?> behavior, Class<?> messages, String messageType) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> next = new ArrayDeque<>();
    next.add(behavior);
    while (!next.isEmpty() && seen.size() < MAX_OBJECTS) {
      Object object = next.remove();
      if (!seen.add(object)) {
        continue;
      }
      if (object instanceof ReceiveBuilder.Case<?, ?> one) {
        if (accepts(one.type(), messageType)) {
          return lines(one.handler(), messages, messageType);
        }
      } else if (object instanceof BehaviorBuilder.Case<?, ?> one) {
        if (accepts(one.type(), messageType)) {
          return lines(one.handler(), messages, messageType);
        }
      } else if (isLambda(object) && !object.getClass().getName().startsWith("akka.")) {
        Optional<String> lines = lines(object, messages, messageType);
        if (lines.isPresent()) {
          return lines;
        }
      } else if (object instanceof Object[] array) {
        Arrays.stream(array).filter(element -> element != null).forEach(next::add);
      } else {
        addFields(object, next);
      }
    }
    return Optional.empty();
  }

  /** The type is null if the function handles any message. */
  private static boolean accepts(Class<?> type, String messageType) {
    return type == null || type.getSimpleName().equals(messageType) || type == Object.class;
  }

  private static boolean isLambda(Object object) {
    return object.getClass().isHidden() || object.getClass().isSynthetic();
  }

  /** Adds the objects of the fields that Akka declares. */
  private static void addFields(Object object, Deque<Object> next) {
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      if (type.getName().startsWith("akka.actor.typed.")) {
        for (Field field : type.getDeclaredFields()) {
          if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
            Object value = read(field, object);
            if (value != null && !(value instanceof TypedActorContext)) {
              next.add(value);
            }
          }
        }
      }
    }
  }

  private static Object read(Field field, Object object) {
    try {
      field.setAccessible(true);
      return field.get(object);
    } catch (ReflectiveOperationException | RuntimeException e) {
      return null; // then this field can't lead to the lines
    }
  }

  private Optional<String> lines(Object function, Class<?> messages, String messageType) {
    return known.computeIfAbsent(
        new Place(function.getClass(), messages, messageType),
        place ->
            text(LineNumbers.apply(function))
                .or(() -> method(place).flatMap(MessageHandlers::lines)));
  }

  private static Optional<String> text(LineNumbers.Result result) {
    return result instanceof LineNumbers.SourceFileLines lines
        ? Optional.of(
            lines.filename()
                + ":"
                + lines.from()
                + (lines.to() > lines.from() ? "-" + lines.to() : ""))
        : Optional.empty();
  }

  /**
   * Returns the method that most likely handles a message: that with the most specific parameter.
   */
  private static Optional<Method> method(Place place) {
    String declaring = place.function().getName().replaceFirst("\\$\\$Lambda.*", "");
    try {
      Class<?> type = Class.forName(declaring, false, place.function().getClassLoader());
      return Arrays.stream(type.getDeclaredMethods())
          .filter(method -> rank(method, place) < UNRELATED)
          .min(
              Comparator.comparing((Method method) -> rank(method, place))
                  .thenComparing(Method::isSynthetic)
                  .thenComparing(Method::getParameterCount)
                  .thenComparing(Method::getName));
    } catch (ClassNotFoundException | LinkageError e) {
      return Optional.empty(); // a function without a class file
    }
  }

  private static int rank(Method method, Place place) {
    return Arrays.stream(method.getParameterTypes())
        .mapToInt(
            type ->
                type.getSimpleName().equals(place.messageType())
                    ? 0
                    : type == place.messages() ? 1 : UNRELATED)
        .min()
        .orElse(UNRELATED);
  }

  private static Optional<String> lines(Method method) {
    Class<?> type = method.getDeclaringClass();
    String file = type.getName().substring(type.getPackageName().length()).replaceFirst("^\\.", "");
    try (InputStream code = type.getResourceAsStream(file + ".class")) {
      Method parser =
          LineNumbers$.class.getDeclaredMethod("getInfo", InputStream.class, Option.class);
      parser.setAccessible(true);
      return code == null
          ? Optional.empty()
          : text(
              (LineNumbers.Result)
                  parser.invoke(LineNumbers$.MODULE$, code, Option.apply(method.getName())));
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      return Optional.empty(); // then the name of the message must suffice
    }
  }
}
