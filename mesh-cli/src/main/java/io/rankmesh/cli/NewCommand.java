package io.rankmesh.cli;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.error.MeshCommands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mesh new}. */
@Command(
    name = "new",
    description = "Creates a Maven project with a job that computes on four ranks, and a test.",
    footer =
        "%nThe project depends on the Rankmesh libraries. In a checkout, ./mesh installs"
            + " them in the local Maven repository. A distribution does not: run `mvn install"
            + " -DskipTests` in a checkout first, or use a repository that has them.")
final class NewCommand implements Callable<Integer> {
  private static final List<String> COMMON = List.of("pom.xml", "src/main/resources/logback.xml");
  private static final String APP = "src/main/java/com/example/App.java";
  private static final String SAMPLER = "src/main/java/com/example/Sampler.java";
  private static final String TEST = "src/test/java/com/example/AppTest.java";

  @Spec private CommandSpec spec;

  @Option(
      names = "--actor",
      description = "Create an actor and a program that uses it, instead of a job.")
  private boolean isActor;

  @Parameters(
      paramLabel = "DIRECTORY",
      description = "Directory of the new project, such as my-app.")
  private Path directory;

  @Override
  public Integer call() throws IOException {
    String name = directory.toAbsolutePath().normalize().getFileName().toString();
    if (!name.matches("[A-Za-z][A-Za-z0-9-]*")) {
      throw new ParameterException(
          spec.commandLine(), "The project name must look like my-app, was " + name);
    }
    if (Files.exists(directory)) {
      throw new IllegalArgumentException(directory + " already exists");
    }
    copy("", COMMON, name);
    if (isActor) {
      copy("actor/", List.of(APP, SAMPLER, TEST), name);
    } else {
      copy("job/", List.of(APP, TEST), name);
    }
    spec.commandLine()
        .getOut()
        .printf(
            "Created %s. Run it with `%s`, or test it with `mvn test` in that directory.%n",
            directory, MeshCommands.DEFAULTS.line("run", directory));
    return ExitCode.OK;
  }

  private void copy(String templates, List<String> files, String name) throws IOException {
    for (String file : files) {
      Path target = directory.resolve(file);
      Files.createDirectories(target.getParent());
      FileErrors.naming(
          target,
          () ->
              Files.writeString(
                  target, template(templates + target.getFileName()).replace("my-app", name)));
    }
  }

  private static String template(String file) throws IOException {
    try (InputStream text = NewCommand.class.getResourceAsStream("project/" + file)) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8)
          .replace("@VERSION@", Main.release());
    }
  }
}
