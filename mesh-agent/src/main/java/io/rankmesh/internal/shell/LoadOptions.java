package io.rankmesh.internal.shell;

import java.lang.management.ManagementFactory;
import java.lang.module.ModuleFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The JVM options without which some code can't be loaded, such as {@code --enable-preview}. They
 * belong to the code, so a JVM proc gets them together with its class path.
 */
public final class LoadOptions {
  /** What {@code bin/mesh} gives a driver, for the mesh's own shutdown hook. */
  private static final String OF_DRIVER = "--add-exports=java.base/jdk.internal.access=ALL-UNNAMED";

  private LoadOptions() {}

  /** Returns the options with which another JVM can load this JVM's code from a class path. */
  public static List<String> ofThisJvm() {
    List<String> all = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    all.remove(OF_DRIVER);
    return forClassPath(all);
  }

  /**
   * Selects the options, and adapts them to a JVM whose only modules are those of the JDK.
   *
   * @param options each with its value after {@code =}, as a JVM reports them
   */
  static List<String> forClassPath(List<String> options) {
    return options.stream().flatMap(LoadOptions::adapt).distinct().toList();
  }

  private static Stream<String> adapt(String option) {
    String[] parts = option.split("=", 3);
    String name = parts[0];
    String value = parts.length > 1 ? parts[1] : "";
    return switch (name) {
      case "--enable-preview" -> Stream.of(name);
      case "--enable-native-access" -> Stream.of(name + "=ALL-UNNAMED");
      case "--add-modules" ->
          Stream.of(value.split(","))
              .filter(module -> module.equals("ALL-SYSTEM") || isOfJdk(module))
              .map(module -> name + "=" + module);
      case "--add-exports", "--add-opens" ->
          isOfJdk(value.split("/", 2)[0])
              ? Stream.of(name + "=" + value + "=ALL-UNNAMED")
              : Stream.empty();
      default -> Stream.empty();
    };
  }

  private static boolean isOfJdk(String module) {
    return ModuleFinder.ofSystem().find(module).isPresent();
  }
}
