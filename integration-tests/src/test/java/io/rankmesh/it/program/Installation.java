package io.rankmesh.it.program;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A distribution, with settings.
 *
 * @param directory the directory with {@code mesh.jar}
 * @param options options of the JVM
 */
public record Installation(Path directory, List<String> options) {
  /** Returns the distribution of this checkout, with its default settings. */
  public static Installation current() {
    return new Installation(Distribution.directory(), List.of());
  }

  /** Returns the distribution with other settings. */
  public Installation with(String... settings) {
    return new Installation(directory, Stream.of(settings).map(setting -> "-D" + setting).toList());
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

  /** Runs a program of the tests with the libraries of this distribution. */
  public Program startProgram(Class<?> main, String... arguments) {
    return start(Distribution.testProgram(main.getName(), Distribution.QUICK_START), arguments);
  }

  private Program start(List<String> mesh, String[] arguments) {
    List<String> command = new ArrayList<>(mesh);
    int classPath = command.indexOf("-cp") + 1;
    command.set(
        classPath,
        command.get(classPath).replace(Distribution.directory().toString(), directory.toString()));
    command.addAll(command.indexOf("-cp"), options);
    return Program.start(command, arguments);
  }
}
