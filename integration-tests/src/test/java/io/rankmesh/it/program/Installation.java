package io.rankmesh.it.program;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The distribution of this checkout, with settings.
 *
 * @param options options of the JVM
 */
public record Installation(List<String> options) {
  /** Returns the distribution with its default settings. */
  public static Installation current() {
    return new Installation(List.of());
  }

  /** Returns the distribution with other settings. */
  public Installation with(String... settings) {
    return new Installation(Stream.of(settings).map(setting -> "-D" + setting).toList());
  }

  /** Runs {@code mesh} with these arguments. */
  public Program start(String... arguments) {
    return start(Distribution.mesh(), arguments);
  }

  /** Like {@link #start}, with the actor types of the tests registered. */
  public Program startWithTestTypes(String... arguments) {
    return start(Distribution.meshWithTestClasses(), arguments);
  }

  /** Like {@link #start}, with a prefix that runs the command on a machine of a lab. */
  public Program startOn(List<String> machine, String... arguments) {
    return start(Stream.concat(machine.stream(), Distribution.mesh().stream()).toList(), arguments);
  }

  private Program start(List<String> mesh, String[] arguments) {
    List<String> command = new ArrayList<>(mesh);
    command.addAll(command.indexOf("-cp"), options);
    return Program.start(command, arguments);
  }
}
