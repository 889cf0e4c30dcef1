package io.rankmesh.cli.options;

import static io.rankmesh.internal.shell.NativeText.toPortable;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.internal.settings.Values;
import io.rankmesh.internal.shell.NativeText;
import io.rankmesh.internal.shell.UserEnvironment;
import io.rankmesh.topology.Labels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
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

/** The options for worlds whose ranks are processes: external programs or JVM procs. */
public final class ProgramOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--env",
      paramLabel = "NAME[=VALUE]",
      description =
          "Environment variable for programs and JVM procs. NAME alone passes on the value that it has"
              + " here, which keeps secrets out of `ps`. Repeatable.",
      converter = Variable.class)
  private List<Labels> variables = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Working directory of the program. Default: the current one, or the host's if it does not exist there.")
  private Optional<Path> directory = Optional.empty();

  @Option(
      names = "--file",
      paramLabel = "PATH",
      description =
          "File or directory to ship to the hosts. A program then runs in a new"
              + " directory with these files, which keeps what it writes. A JVM proc finds them with file(NAME). Repeatable.",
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

  /** Returns whether an option is set that applies only to external programs. */
  public boolean needsProgram() {
    return directory.isPresent() || !(ready instanceof Ready.Started);
  }

  /**
   * Returns the value of {@code mesh.client.variables}. It omits inherited values, which may be
   * secrets.
   */
  public List<String> variableSetting() {
    Map<String, String> inherited = UserEnvironment.variables();
    return variables().entrySet().stream()
        .map(one ->
            one.getValue().equals(inherited.get(one.getKey()))
                ? one.getKey()
                : one.getKey() + "=" + one.getValue())
        .toList();
  }

  /** Returns the variables as native strings. */
  public Map<String, String> variables() {
    Map<String, String> all = new HashMap<>();
    variables.forEach(variable -> all.putAll(variable.entries()));
    return all;
  }

  public List<Path> files() {
    return files;
  }

  /** Returns the specification with the files and variables. */
  public WorldSpec addTo(WorldSpec spec) {
    WorldSpec result = spec;
    for (Path file : files) {
      result = result.withFile(file);
    }
    for (Map.Entry<String, String> variable : variables().entrySet()) {
      result = result.withVariable(toPortable(variable.getKey()), toPortable(variable.getValue()));
    }
    return result;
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
    return addTo(spec.withEnvironment(environment(program, arguments).withInput(hasInput)));
  }

  private Exec environment(String program, List<String> arguments) {
    Path current = currentDirectory();
    Exec exec =
        new Exec(toPortable(program), arguments.stream().map(NativeText::toPortable).toList())
            .withVariable("PWD", toPortable(current.toString()))
            .withReady(ready);
    return directory
        .map(path -> toPortable(current.resolve(path).toString()))
        .map(exec::withDirectory)
        .orElse(exec);
  }

  /** Returns the working directory, if possible as {@code $PWD}, which keeps symbolic links. */
  private static Path currentDirectory() {
    Path real = Path.of("").toAbsolutePath();
    try {
      Path named = Path.of(UserEnvironment.variables().getOrDefault("PWD", ""));
      return named.isAbsolute() && Files.isSameFile(named, real) ? named : real;
    } catch (IOException | InvalidPathException e) {
      return real;
    }
  }

  /** Converts {@code NAME=VALUE}, or the name of a variable of this process. */
  static final class Variable implements ITypeConverter<Labels> {
    private static final String INVALID_BYTE = "\uFFFD";

    @Override
    public Labels convert(String text) {
      String[] parts = text.split("=", 2);
      String name = parts[0];
      if (name.isEmpty()) {
        throw new TypeConversionException("must be NAME or NAME=VALUE, but has no name");
      }
      if (name.chars().anyMatch(Character::isWhitespace)) {
        throw new TypeConversionException("must have no blank in its name, was \"" + name + '"');
      }
      return Labels.of(name, parts.length == 2 ? parts[1] : inherited(name));
    }

    private static String inherited(String name) {
      String value = UserEnvironment.variables().get(name);
      if (value == null) {
        throw new TypeConversionException(
            "%1$s is not set; export it, or use %1$s=VALUE".formatted(name));
      }
      if (value.contains(INVALID_BYTE)) {
        throw new TypeConversionException(name + " has bytes that are invalid in this locale");
      }
      return value;
    }
  }

  /** Converts the path of an existing file or directory. */
  static final class ExistingFile implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      Path file = Arguments.parse(text, Values::path);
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
        return Values.keyword(text).startsWith(TCP)
            ? new Ready.Listening(
                new Arguments.Port().convert(text.strip().substring(TCP.length())))
            : new Ready.Printed(text);
      } catch (PatternSyntaxException e) {
        throw new TypeConversionException("invalid regular expression: " + e.getMessage());
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
