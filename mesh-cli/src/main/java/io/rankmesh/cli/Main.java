package io.rankmesh.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.cli.application.ApplicationLoader;
import io.rankmesh.cli.inspect.LinksCommand;
import io.rankmesh.cli.inspect.LogsCommand;
import io.rankmesh.cli.inspect.PsCommand;
import io.rankmesh.cli.inspect.StacksCommand;
import io.rankmesh.cli.inspect.WatchCommand;
import io.rankmesh.cli.node.BackupCommand;
import io.rankmesh.cli.node.DownCommand;
import io.rankmesh.cli.node.HostCommand;
import io.rankmesh.cli.node.LogProperties;
import io.rankmesh.cli.node.RestoreCommand;
import io.rankmesh.cli.node.ShutdownCommand;
import io.rankmesh.cli.node.SystemCommand;
import io.rankmesh.cli.node.TlsCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.cli.output.StandardStream;
import io.rankmesh.cli.run.DemoCommand;
import io.rankmesh.cli.run.Driver;
import io.rankmesh.cli.run.RunCommand;
import io.rankmesh.cli.top.TopCommand;
import io.rankmesh.cli.world.RankCommand;
import io.rankmesh.cli.world.ServiceCommand;
import io.rankmesh.cli.world.WorldCommand;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.shell.LogProvider;
import io.rankmesh.internal.shell.NativeText;
import io.rankmesh.internal.view.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Help;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of the {@code mesh} command. */
@Command(
    subcommands = {
      NewCommand.class,
      RunCommand.class,
      SystemCommand.class,
      HostCommand.class,
      TlsCommand.class,
      DownCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      WorldCommand.class,
      RankCommand.class,
      ServiceCommand.class,
      PsCommand.class,
      LogsCommand.class,
      LinksCommand.class,
      StacksCommand.class,
      TopCommand.class,
      WatchCommand.class,
      ShutdownCommand.class,
      DemoCommand.class,
      WarmUpCommand.class,
      CommandLine.HelpCommand.class
    })
public final class Main extends RootCommand {
  /** The commands, in the order in which the help lists them. */
  private static final List<Group> GROUPS =
      List.of(
          new Group("Write and run a program", "new", "run", "demo"),
          new Group("Manage nodes", "system", "host", "tls", "down", "backup", "restore"),
          new Group("Manage worlds and ranks", "world", "rank", "shutdown"),
          new Group("Inspect a mesh", "top", "ps", "stacks", "logs", "watch", "links"),
          new Group("Other commands", "completion", "version", "help"));

  /** The commands that describe or run other commands. */
  private static final List<String> NEED_OTHERS = List.of("help", "top", "warm-up");

  /** The commands for which bin/mesh puts the application on the class path. */
  private static final List<String> RUN_APPLICATIONS = List.of("run", "demo");

  @Spec private CommandSpec spec;

  private record Group(String title, String... commands) {}

  private Main() {}

  /**
   * Runs the command and exits with its code, or runs the application that the command has
   * prepared.
   */
  public static void main(String[] args) throws Throwable {
    if (Platform.IS_WINDOWS) {
      System.err.println("mesh: this command needs Linux or macOS; on Windows, run it in WSL");
      System.exit(ExitCode.SOFTWARE);
    }
    if (args.length == 0 || !RUN_APPLICATIONS.contains(args[0])) {
      ApplicationLoader.install();
    } else {
      LogProvider.preferThatOfApplication();
    }
    Thread.currentThread().setUncaughtExceptionHandler(Main::onError);
    StandardStream.rememberSystemStreams();
    int code = run(NativeText.arguments(args));
    if (!Driver.callMainIfDue()) {
      System.exit(code);
    }
  }

  /** Exits the JVM, which Akka's threads would otherwise keep alive. */
  private static void onError(Thread main, Throwable error) {
    error.printStackTrace();
    System.exit(ExitCode.SOFTWARE);
  }

  /** Returns the command with its subcommands. */
  static CommandLine line() {
    return configure(new CommandLine(new Main()));
  }

  /**
   * Returns the command with only the named subcommand if possible, because picocli takes half a
   * second to inspect them all.
   */
  private static CommandLine lineFor(String name) {
    for (Class<?> command : Main.class.getAnnotation(Command.class).subcommands()) {
      if (command.getAnnotation(Command.class).name().equals(name) && !NEED_OTHERS.contains(name)) {
        return configure(new CommandLine(new RootCommand()).addSubcommand(command));
      }
    }
    return line();
  }

  private static CommandLine configure(CommandLine line) {
    Arguments.register(line);
    line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Main::commands);
    line.setExpandAtFiles(false); // @file may be an argument of the user's program
    if (line.getSubcommands().containsKey("run")) { // the program's own options follow
      line.getSubcommands().get("run").setStopAtPositional(true);
    }
    return line;
  }

  static int run(String... args) {
    CommandLine line = args.length == 0 ? line() : lineFor(args[0]);
    line.setParameterExceptionHandler((invalid, arguments) -> explain(invalid));
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      String reason = Throwables.message(failure);
      String name = command.getCommandSpec().qualifiedName();
      // The reason may contain text from a rank, so replace its control characters.
      command.getErr().println(name + ": " + Words.printable(reason));
      return ExitCode.SOFTWARE;
    });
    if (args.length == 0) {
      line.usage(line.getErr());
      return ExitCode.USAGE;
    }
    try {
      LogProperties.check();
    } catch (IllegalArgumentException e) {
      line.getErr().println("mesh: " + e.getMessage());
      return ExitCode.USAGE;
    }
    return line.execute(args);
  }

  /** Returns the version of the mesh. */
  static String release() {
    return Versions.BUILD.getString("release");
  }

  private static String commands(Help help) {
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      Map<String, Help> commands = new LinkedHashMap<>();
      for (String name : group.commands()) {
        commands.put(name, help.subcommands().get(name));
      }
      text.append("%n%s:%n".formatted(group.title())).append(help.commandList(commands));
    }
    return text.toString();
  }

  private static int explain(ParameterException invalid) {
    CommandLine command = invalid.getCommandLine();
    String reason = invalid.getMessage();
    if (invalid instanceof UnmatchedArgumentException unknown
        && !unknown.getSuggestions().isEmpty()) {
      reason += " (did you mean " + unknown.getSuggestions().get(0) + "?)";
    }
    command
        .getErr()
        .println(reason + "; see `" + command.getCommandSpec().qualifiedName() + " --help`");
    return ExitCode.USAGE;
  }

  @Command(description = "Prints the versions of the mesh, Akka and Java.")
  void version() {
    spec.commandLine().printVersionHelp(spec.commandLine().getOut());
  }

  @Command(
      description = {
        "Prints a completion script for bash and zsh.",
        "Enable it with `source <(mesh completion)`."
      })
  void completion() {
    // Picocli passes file names to `compgen -W`, which runs the commands in them. Without these
    // candidates, the shell completes file names itself.
    String script =
        AutoComplete.bash("mesh", spec.commandLine())
            .replace("positionals=$( compgen -f -- \"${curr_word}\" )", "positionals=''")
            .replaceFirst("\n", "\n# shellcheck disable=SC2207\n");
    spec.commandLine().getOut().println(script);
  }

  /** Provides the versions, one per line. */
  static final class Versions implements IVersionProvider {
    /**
     * The {@code mesh} settings that contain the versions. They bypass the cache of {@code
     * ConfigFactory}, because picocli asks for the versions at every start, before a driver has set
     * its system properties.
     */
    static final Config BUILD = NodeOptions.overReference(ConfigFactory.empty()).getConfig("mesh");

    @Override
    public String[] getVersion() {

      return new String[] {
        "mesh %s of commit %s (protocol %s)"
            .formatted(release(), BUILD.getString("commit"), BUILD.getInt("protocol")),
        "akka " + akka.Version.current(),
        "java " + Runtime.version()
      };
    }
  }
}
