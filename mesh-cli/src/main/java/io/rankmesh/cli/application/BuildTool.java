package io.rankmesh.cli.application;

import io.rankmesh.internal.os.Processes;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A program that compiles a project. It prints to stderr, and does not read this JVM's stdin. */
abstract sealed class BuildTool permits Maven, Gradle {
  /**
   * Matches ANSI colour codes, to strip them from the output. Maven prints them even without a
   * terminal.
   */
  private static final String COLOR = "\u001b\\[[\\d;]*m";

  private final String name;
  private final String program;

  /**
   * @param program the executable; a project's wrapper script has the same name, followed by "w"
   */
  BuildTool(String name, String program) {
    this.name = name;
    this.program = program;
  }

  /** Returns whether this tool builds the directory. */
  abstract boolean isProject(Path directory);

  /** Returns whether the directory is the root of a build, which has the wrapper script. */
  abstract boolean isRoot(Path directory);

  /**
   * Compiles a project, and returns its runtime class path.
   *
   * @throws IllegalArgumentException if the tool is missing or the build fails
   */
  abstract Code compile(Path project) throws IOException;

  /** Runs the tool in the project's directory, with this JVM's JDK and additional variables. */
  final void run(Path project, Map<String, String> variables, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(command(project));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true);
    builder.environment().putAll(variables);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process build = start(project, builder);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> terminate(build), name));
    System.err.println("mesh run: compiling " + project);
    build.getOutputStream().close();
    try (BufferedReader output = build.inputReader()) {
      output
          .lines()
          .map(line -> line.replaceAll(COLOR, ""))
          .filter(line -> !line.isBlank())
          .forEach(System.err::println);
    }
    if (Processes.await(build) != 0) {
      throw new IllegalArgumentException(project + ": " + name + " can't compile the project");
    }
  }

  /**
   * Returns the command that runs the tool. Prefers the project's wrapper script, even if that is
   * not executable.
   */
  private List<String> command(Path project) {
    Path root =
        Stream.iterate(project, Objects::nonNull, Path::getParent)
            .filter(this::isRoot)
            .findFirst()
            .orElse(project);
    Path wrapper = root.resolve(program + "w");
    if (!Files.isRegularFile(wrapper)) {
      return List.of(program);
    }
    return Files.isExecutable(wrapper)
        ? List.of(wrapper.toString())
        : List.of("sh", wrapper.toString());
  }

  private Process start(Path project, ProcessBuilder builder) {
    try {
      return builder.start();
    } catch (IOException e) {
      String executable = builder.command().get(0);
      String reason =
          executable.equals(program)
              ? "%s is not on the PATH; install %s, or add its wrapper %sw to the project"
                  .formatted(program, name, program)
              : e.getMessage();
      throw new IllegalArgumentException(project + ": can't compile the project: " + reason, e);
    }
  }

  private static void terminate(Process build) {
    if (build.isAlive()) {
      build.descendants().forEach(ProcessHandle::destroy);
      build.toHandle().destroy();
    }
  }
}
