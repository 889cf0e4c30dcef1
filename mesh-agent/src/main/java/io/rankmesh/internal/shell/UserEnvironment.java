package io.rankmesh.internal.shell;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The environment in which the user started this JVM.
 *
 * <p>{@code bin/mesh} changes variables for the JVM. The shell that runs it also overwrites those
 * that the script uses, and drops those with unusual names, such as exported functions. The script
 * therefore saves the original environment, in Base64 and split over several variables.
 */
public final class UserEnvironment {
  private static final String SAVED = "MESH_USER_ENVIRONMENT_";
  private static final String OPEN_FILES = "MESH_USER_OPEN_FILES";

  /** What {@code bin/mesh} sets for every JVM of the mesh. */
  private static final List<String> FOR_JVMS =
      List.of("LC_ALL", "XDG_CACHE_HOME", "_JAVA_SR_SIGNUM");

  private static final Map<String, String> VARIABLES = read(System.getenv());

  private UserEnvironment() {}

  /** Returns the user's variables. Bytes that are invalid in the locale are replaced. */
  public static Map<String, String> variables() {
    return VARIABLES;
  }

  /** Returns the variables that a JVM of the mesh needs in addition to the user's. */
  public static Map<String, String> forJvms() {
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.keySet().retainAll(FOR_JVMS);
    return variables;
  }

  /** Returns the user's soft limit on open files, which the JVM has raised for itself. */
  static Optional<String> openFiles() {
    return Optional.ofNullable(System.getenv(OPEN_FILES));
  }

  /** Gives a process the user's variables. Those that it inherits keep their exact bytes. */
  static void restore(ProcessBuilder process) {
    Map<String, String> inherited = process.environment();
    inherited.keySet().retainAll(VARIABLES.keySet());
    VARIABLES.forEach((name, value) -> {
      if (!value.equals(inherited.get(name))) {
        inherited.put(name, value);
      }
    });
  }

  private static Map<String, String> read(Map<String, String> ofJvm) {
    if (!ofJvm.containsKey(SAVED + 1)) {
      return ofJvm;
    }
    StringBuilder saved = new StringBuilder();
    for (int part = 1; ofJvm.containsKey(SAVED + part); part++) {
      saved.append(ofJvm.get(SAVED + part));
    }
    byte[] bytes = Base64.getDecoder().decode(saved.toString());
    Map<String, String> variables = new HashMap<>();
    for (String variable : new String(bytes, NativeText.LOCALE).split("\0", -1)) {
      int equals = variable.indexOf('=');
      if (equals > 0 && !variable.startsWith(SAVED)) {
        variables.putIfAbsent(variable.substring(0, equals), variable.substring(equals + 1));
      }
    }
    return Map.copyOf(variables);
  }
}
