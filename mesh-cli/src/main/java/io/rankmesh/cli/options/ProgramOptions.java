package io.rankmesh.cli.options;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.topology.Labels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.PatternSyntaxException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options for worlds whose ranks run an external program. */
public final class ProgramOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--env",
      paramLabel = "NAME=VALUE",
      description = "Environment variable for the program. Repeatable.")
  private List<Labels> variables = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Working directory of the program. Default: the host's.")
  private Optional<String> directory = Optional.empty();

  @Option(
      names = "--file",
      paramLabel = "PATH",
      description =
          "File or directory to ship to the hosts. The program then runs in a temporary"
              + " directory with these files. Repeatable.",
      converter = ExistingFile.class)
  private List<Path> files = List.of();

  @Option(
      names = "--ready",
      paramLabel = "REGEX|tcp:PORT",
      description =
          "Consider a rank ready when a line of its output matches REGEX, or when PORT on its"
              + " host accepts connections. Default: as soon as the program starts.",
      converter = ReadyWhen.class)
  private Ready ready = new Ready.Started();

  public boolean isAnySet() {
    return !variables.isEmpty()
        || directory.isPresent()
        || !files.isEmpty()
        || !(ready instanceof Ready.Started);
  }

  /** Throws a ParameterException if the options can't be combined. */
  public void check() {
    if (directory.isPresent() && !files.isEmpty()) {
      throw new ParameterException(
          command.commandLine(),
          "--dir and --file can't be combined: a program with --file runs in a new directory");
    }
  }

  /**
   * Returns the specification with this program and these options.
   *
   * @param hasInput whether rank 0 receives standard input
   */
  public WorldSpec addTo(WorldSpec spec, String program, List<String> arguments, boolean hasInput) {
    return spec.environment(environment(program, arguments).hasInput(hasInput))
        .code(files.toArray(Path[]::new));
  }

  private Exec environment(String program, List<String> arguments) {
    Exec exec = new Exec(program, arguments).ready(ready);
    for (Labels variable : variables) {
      for (Map.Entry<String, String> entry : variable.entries().entrySet()) {
        exec = exec.variable(entry.getKey(), entry.getValue());
      }
    }
    return directory.map(exec::directory).orElse(exec);
  }

  /** Converts the path of an existing file or directory. */
  static final class ExistingFile implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      Path file = Path.of(text);
      if (Files.notExists(file)) {
        throw new TypeConversionException(text + " does not exist");
      }
      return file;
    }
  }

  /** Converts {@code tcp:8080} or a regular expression. */
  static final class ReadyWhen implements ITypeConverter<Ready> {
    private static final String TCP = "tcp:";

    @Override
    public Ready convert(String text) {
      try {
        return text.startsWith(TCP)
            ? new Ready.Listening(new Arguments.Port().convert(text.substring(TCP.length())))
            : new Ready.Printed(text);
      } catch (PatternSyntaxException e) {
        throw new TypeConversionException("invalid regular expression: " + e.getMessage());
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
