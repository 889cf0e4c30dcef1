package io.rankmesh.it.program;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A version of the mesh that runs on some nodes.
 *
 * @param directory directory with {@code mesh.jar} and {@code lib}
 * @param options options of the JVM
 */
public record Installation(Path directory, List<String> options) {
  /** Returns the version of this checkout. */
  public static Installation current() {
    return new Installation(Distribution.directory(), List.of());
  }

  /**
   * Returns the version from which a mesh is upgraded: the distribution in the directory of the
   * system property {@code mesh.upgrade.from}, which {@code scripts/upgrade-test} sets. Without it,
   * the version of this checkout plays this role, which tests the steps of an upgrade but not
   * whether two versions understand each other. Both are called 0.0.1 in their cluster.
   */
  public static Installation earlier() {
    Path directory =
        Optional.ofNullable(System.getProperty("mesh.upgrade.from"))
            .map(Path::of)
            .orElseGet(Distribution::directory);
    return new Installation(directory, List.of("-Dakka.cluster.app-version=0.0.1"));
  }

  /** Returns this version with other settings. */
  public Installation with(String... settings) {
    return new Installation(directory, Stream.of(settings).map(setting -> "-D" + setting).toList());
  }

  /** Runs {@code mesh} with these arguments. */
  public Program start(String... arguments) {
    return start(Distribution.mesh(directory), arguments);
  }

  /** Like {@link #start}, with the actor types of the tests registered. */
  public Program startWithTestTypes(String... arguments) {
    return start(Distribution.meshWithTestClasses(directory), arguments);
  }

  /** Like {@link #start}, with a prefix that runs the command on a machine of a lab. */
  public Program startOn(List<String> machine, String... arguments) {
    return start(
        Stream.concat(machine.stream(), Distribution.mesh(directory).stream()).toList(), arguments);
  }

  private Program start(List<String> mesh, String[] arguments) {
    List<String> command = new ArrayList<>(mesh);
    command.addAll(command.indexOf("-cp"), options);
    return Program.start(command, arguments);
  }
}
