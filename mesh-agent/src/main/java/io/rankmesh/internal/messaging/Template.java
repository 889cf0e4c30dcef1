package io.rankmesh.internal.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Copies a request that was sent once, so that each member gets its own reply reference. The
 * request must be a record with the reply reference as one of its components. That component is
 * found by its name, because its position may differ in the receiver's version of the class.
 */
public final class Template {
  private static final ClassValue<Form> FORMS =
      new ClassValue<>() {
        @Override
        protected Form computeValue(Class<?> type) {
          return Form.of(type);
        }
      };

  private Template() {}

  /** The accessors and the canonical constructor of a record class. */
  private record Form(Constructor<?> constructor, Method[] accessors) {
    static Form of(Class<?> type) {
      if (!type.isRecord()) {
        throw new IllegalArgumentException(type.getName() + " is not a record");
      }
      RecordComponent[] components = type.getRecordComponents();
      Class<?>[] types =
          Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
      Method[] accessors =
          Arrays.stream(components).map(RecordComponent::getAccessor).toArray(Method[]::new);
      try {
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        AccessibleObject.setAccessible(accessors, true);
        constructor.setAccessible(true);
        return new Form(constructor, accessors);
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(type + " has no canonical constructor", e);
      }
    }

    int indexOfReference(String name) {
      for (int i = 0; i < accessors.length; i++) {
        if (accessors[i].getName().equals(name)
            && accessors[i].getReturnType().isAssignableFrom(ActorRef.class)) {
          return i;
        }
      }
      throw new IllegalArgumentException(
          "%s has no ActorRef named %s; give the reply reference the same name in all versions"
              .formatted(constructor.getName(), name));
    }

    Object[] components(Object message) {
      Object[] values = new Object[accessors.length];
      try {
        for (int i = 0; i < values.length; i++) {
          values[i] = accessors[i].invoke(message);
        }
        return values;
      } catch (IllegalAccessException | InvocationTargetException e) {
        throw new IllegalArgumentException(
            "cannot read a " + constructor.getName() + ": " + e.getCause(), e);
      }
    }
  }

  /**
   * Returns the name of the component that contains the reply reference. Returns empty if the
   * message is not a record, or if not exactly one component contains the reference. The message
   * must then be created for each member.
   */
  public static Optional<String> slot(Object message, ActorRef<?> replyTo) {
    if (!message.getClass().isRecord()) {
      return Optional.empty();
    }
    Form form = FORMS.get(message.getClass());
    List<Object> values = Arrays.asList(form.components(message));
    int slot = values.indexOf(replyTo);
    return slot >= 0 && slot == values.lastIndexOf(replyTo)
        ? Optional.of(form.accessors()[slot].getName())
        : Optional.empty();
  }

  /**
   * Checks that a message can be copied with another reply reference, if the ask requires that.
   *
   * @throws IllegalArgumentException if the message is not a record with a reference in the
   *     component that {@code ask} specifies
   */
  static void check(Object message, ReplyAddress ask) {
    ask.slot().ifPresent(name -> FORMS.get(message.getClass()).indexOfReference(name));
  }

  /** Returns a copy of a message with another reply reference. Throws like {@link #check}. */
  static Object with(Object message, String slot, ActorRef<?> replyTo) {
    Form form = FORMS.get(message.getClass());
    Object[] components = form.components(message);
    components[form.indexOfReference(slot)] = replyTo;
    try {
      return form.constructor().newInstance(components);
    } catch (InstantiationException | IllegalAccessException | InvocationTargetException e) {
      throw new IllegalArgumentException(
          "cannot create a " + message.getClass().getName() + ": " + e.getCause(), e);
    }
  }
}
