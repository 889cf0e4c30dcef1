package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.graph.GraphCodec;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How JShell names its classes. It compiles snippet 12 to {@code REPL.$JShell$12}, in which the
 * user's classes are nested. An edit either redefines that class in place, or replaces it with
 * {@code REPL.$JShell$12B}, and so on. A name may have dots or slashes.
 */
public final class ShellClasses {
  private static final Pattern SNIPPET =
      Pattern.compile("(" + GraphCodec.SHELL_PACKAGE + "[./]\\$JShell\\$\\d+)([A-Z]*)");

  private static final Pattern NUMBERS = Pattern.compile("(?<=\\$JShell\\$)\\d+[A-Z]*");

  private ShellClasses() {}

  public static boolean isLoaderOfShell(ClassLoader loader) {
    return loader.getClass().getName().startsWith("jdk.jshell.");
  }

  static boolean isOfShell(String name) {
    return SNIPPET.matcher(name).lookingAt();
  }

  static boolean isSnippet(String name) {
    return SNIPPET.matcher(name).matches();
  }

  static boolean isVariable(String owner, String field) {
    return isSnippet(owner) && !field.equals("$assertionsDisabled");
  }

  /**
   * Returns the name of the snippet class that encloses a class, or {@code name} if it is not from
   * JShell.
   */
  static String snippetOf(String name) {
    Matcher snippet = SNIPPET.matcher(name);
    return snippet.lookingAt() ? snippet.group() : name;
  }

  /** Removes the snippet prefix from a class name, leaving the name that the user typed. */
  static String withoutSnippet(String name) {
    return name.replaceFirst(SNIPPET.pattern() + "\\$+", "");
  }

  /** Returns the type of an object in a word or two that are the same in each run. */
  static String kindOf(Object value) {
    if (value instanceof Map || value instanceof Set) {
      return value instanceof Map ? "map" : "set";
    }
    return value.getClass().isHidden() ? "lambda" : withoutSnippet(value.getClass().getTypeName());
  }

  /** Removes JShell's snippet numbers, which differ each time the same code is entered. */
  static String withoutNumbers(String text) {
    return NUMBERS.matcher(text).replaceAll("");
  }

  /**
   * Like {@link #withoutNumbers}, but also removes the number of a scratch variable such as {@code
   * $5}.
   */
  static String nameWithoutNumbers(String name) {
    return name.matches("\\$\\d+") ? "$" : withoutNumbers(name);
  }

  static boolean isReplaced(ClassLoader shell, String name) {
    Matcher snippet = SNIPPET.matcher(name);
    return snippet.lookingAt()
        && ClassFiles.read(shell, snippet.group(1) + next(snippet.group(2))).length > 0;
  }

  /** Returns the suffix of a snippet's next version: B after none, C after B, and BA after Z. */
  private static String next(String letters) {
    int last = letters.length() - 1;
    if (last < 0) {
      return "B";
    }
    return letters.charAt(last) == 'Z'
        ? next(letters.substring(0, last)) + "A"
        : letters.substring(0, last) + (char) (letters.charAt(last) + 1);
  }
}
