package io.rankmesh.internal.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.wire.RecordForm;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies a request that was sent once, so that each member gets its own reply reference. The
 * request must be a record with the reply reference as one of its components. That component is
 * found by its name, because its position may differ in the receiver's version of the class.
 */
public final class Template {
  private Template() {}

  /**
   * Returns the name of the component that contains the reply reference. Returns empty if the
   * message is not a record, or if not exactly one component contains the reference. The message
   * must then be created for each member.
   */
  public static Optional<String> slot(Object message, ActorRef<?> replyTo) {
    if (!message.getClass().isRecord()) {
      return Optional.empty();
    }
    RecordForm form = RecordForm.of(message.getClass());
    List<@Nullable Object> values = Arrays.asList(form.getAll(message));
    int slot = values.indexOf(replyTo);
    return slot >= 0 && slot == values.lastIndexOf(replyTo)
        ? Optional.of(form.components().get(slot).getName())
        : Optional.empty();
  }

  /**
   * Returns the index of the component for the reply reference.
   *
   * @throws IllegalArgumentException if the message is not a record with a reference of that name
   */
  static int indexOf(Object message, String slot) {
    List<RecordComponent> components = RecordForm.of(message.getClass()).components();
    for (int i = 0; i < components.size(); i++) {
      if (components.get(i).getName().equals(slot)
          && components.get(i).getType().isAssignableFrom(ActorRef.class)) {
        return i;
      }
    }
    throw new IllegalArgumentException(
        "%s has no ActorRef named %s; give the reply reference the same name in all versions"
            .formatted(message.getClass().getName(), slot));
  }

  /** Returns a copy of a message with another reply reference in the component at this index. */
  static Object with(Object message, int slot, ActorRef<?> replyTo) {
    RecordForm form = RecordForm.of(message.getClass());
    @Nullable Object[] values = form.getAll(message);
    values[slot] = replyTo;
    return form.create(values);
  }
}
