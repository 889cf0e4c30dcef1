package io.rankmesh.internal.proc.inspection;

import io.rankmesh.admin.StackTrace;
import java.util.HashSet;
import java.util.Set;

/**
 * The user's classes to which the actors of some worlds belong. A thread that an actor has started
 * usually runs code of the same class, or at least of the same package.
 */
final class ActorClasses {
  private final Set<String> classes = new HashSet<>();
  private final Set<String> packages = new HashSet<>();

  /** Adds the class that declares the messages of an actor. */
  void add(Class<?> messages) {
    if (StackTrace.isUserCode(messages.getName())) {
      classes.add(outermost(messages.getName()));
      packages.add(messages.getPackageName());
    }
  }

  /**
   * Returns how closely a thread is related to these actors: 2 if it runs code of such a class, 1
   * if it runs code of such a package, else 0.
   */
  int closeness(StackTraceElement[] stack) {
    int closest = 0;
    for (StackTraceElement frame : stack) {
      String name = outermost(frame.getClassName());
      if (classes.contains(name)) {
        return 2;
      }
      if (packages.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))))) {
        closest = 1;
      }
    }
    return closest;
  }

  private static String outermost(String className) {
    int nested = className.indexOf('$');
    return nested < 1 ? className : className.substring(0, nested);
  }
}
