package io.rankmesh.internal.proc.lifecycle;

import akka.actor.ClassicActorSystemProvider;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.StashBuffer;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;

/**
 * Finds the stashes of an actor, so that a stop can wait for them. Akka keeps no list of them: a
 * stash is only a field of the behaviour, or a variable that one of its lambdas has captured.
 *
 * <p>The search is breadth-first and limited, because a behaviour also refers to all the actor's
 * data. It reads fields, and calls no code of the application. It misses a stash that only a long
 * array or an object of the JDK refers to.
 */
final class Stashes {
  private static final int MAX_OBJECTS = 1000;

  /** A BehaviorBuilder keeps its handlers in an array. Longer arrays are data. */
  private static final int MAX_ARRAY_LENGTH = 100;

  private Stashes() {}

  /** Returns whether any stash of the actor has a message. Call it on the actor's thread. */
  static boolean holdAny(Behavior<?> behavior, TypedActorContext<?> actor) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Queue<Object> unread = new ArrayDeque<>(List.of(behavior));
    while (!unread.isEmpty()) {
      Object next = unread.remove();
      List<Object> parts = partsOf(next);
      if (!(next instanceof StashBuffer<?> stash)) {
        for (Object part : parts) {
          if (seen.size() < MAX_OBJECTS && !leadsToOtherActors(part) && seen.add(part)) {
            unread.add(part);
          }
        }
      } else if (isOf(actor, parts) && stash.nonEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** A stash refers to the context of its actor. That of another actor must not be read. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isOf(TypedActorContext<?> actor, List<Object> partsOfStash) {
    return partsOfStash.stream().anyMatch(part -> part == actor);
  }

  private static boolean leadsToOtherActors(Object part) {
    return part instanceof ActorRef
        || part instanceof akka.actor.ActorRef
        || part instanceof TypedActorContext
        || part instanceof ClassicActorSystemProvider;
  }

  private static List<Object> partsOf(Object whole) {
    List<Object> parts = new ArrayList<>();
    if (whole instanceof Object[] array && array.length <= MAX_ARRAY_LENGTH) {
      Arrays.stream(array).filter(Objects::nonNull).forEach(parts::add);
      return parts;
    }
    Class<?> type = whole.getClass();
    try {
      for (; type != null && !type.getName().startsWith("java."); type = type.getSuperclass()) {
        for (Field field : type.getDeclaredFields()) {
          boolean isPart =
              !Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive();
          Object part = isPart && field.trySetAccessible() ? field.get(whole) : null;
          if (part != null) {
            parts.add(part);
          }
        }
      }
      return parts;
    } catch (IllegalAccessException | LinkageError missingOptionalLibrary) {
      return parts;
    }
  }
}
