package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.WorldSpec;
import io.rankmesh.cli.application.Application;
import io.rankmesh.cli.application.Launch;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.HttpOptions;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.cli.options.ProgramOptions;
import io.rankmesh.cli.options.RecoveryOptions;
import io.rankmesh.cli.output.OutputOptions;
import io.rankmesh.cli.output.OutputPrinter;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.settings.ConfigFiles;
import io.rankmesh.internal.settings.MissingUnits;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.shell.JvmOptions;
import io.rankmesh.topology.Shape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mesh run}. */
@Command(
    name = "run",
    customSynopsis = {
      "mesh run [OPTIONS] APP [ARG...]",
      "       mesh run [OPTIONS] -- PROGRAM [ARG...]"
    },
    description = {
      "Runs a program on a mesh.",
      "%nAPP is a Java application that calls Mesh.connect(): a jar, a directory of"
          + " classes, or a .java file or a Maven or Gradle project, which is compiled first."
          + " A source file finds its neighbours and resources as under `java`."
          + " A jar may contain its"
          + " libraries, list them in its manifest, or be a Spring Boot jar. If the mesh has"
          + " another version of a library, that is used, with a warning.",
      "%nPROGRAM, after --, is any executable. It runs once per rank, with torchrun's"
          + " environment variables (RANK, WORLD_SIZE, ...).",
      "%nWith --seed or --discover, the job runs on that mesh, and the code of APP is shipped to"
          + " its JVM procs. Otherwise the command itself is the control plane and the hosts. The"
          + " job's worlds are stopped when it exits. Options of `mesh run` must precede APP or --.%n"
    },
    exitCodeList = {
      "0:APP exited with 0, or PROGRAM exited with 0 on every rank.",
      "1:The program could not run, the mesh was lost, or output was lost.",
      "2:The command line is invalid.",
      "3:The heap of APP has run out.",
      "124:The time limit was reached.",
      "N:The exit code of APP, or of the rank that failed first (128 + n for signal n)."
    },
    footer = {
      "%nSIGTERM, SIGHUP and Ctrl-C stop the job with one SIGTERM, and a second Ctrl-C kills it."
          + " SIGUSR1 and SIGUSR2 are forwarded.",
      "%nExamples:",
      "  mesh run --class-path 'lib/*' --file model.onnx Job.java",
      "  mesh run my-app.jar --epochs 8",
      "  mesh run --shape host=2,slot=4 -- python3 train.py"
    })
public final class RunCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      description =
          "Number of hosts to start, 1 to 64. Default: as many as the worlds need. Moving a rank"
              + " needs one more.",
      converter = Arguments.ProcessCount.class)
  private Optional<Integer> hosts = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port of the new control plane, or 0 for a free port. If the port is in use, the"
              + " command picks a free one and prints its address. Default: 25520.",
      converter = Arguments.Port.class)
  private int port = Arguments.DEFAULT_PORT;

  @Mixin private NodeOptions node;
  @Mixin private HttpOptions http;
  @Mixin private OutputOptions output;

  @Option(
      names = "--main",
      paramLabel = "CLASS",
      description =
          "Main class of APP. Default: the one that the manifest or the Gradle build names, or the"
              + " only class with a main method.")
  private Optional<String> mainClass = Optional.empty();

  @Option(
      names = {"-cp", "-classpath", "--class-path", "--classpath"},
      paramLabel = "PATH",
      description =
          "Libraries of APP, for its compiler, driver and ranks: jars and directories, separated by"
              + " ':'. 'lib/*' means all jars in lib. Repeatable. Default for a source file: the"
              + " variable CLASSPATH.")
  private List<String> classPaths = List.of();

  @Option(
      names = "--source",
      paramLabel = "VERSION",
      description = "Take APP for a source file of this version of Java, whatever its name.")
  private Optional<Integer> release = Optional.empty();

  @Option(
      names = "--driver-option",
      paramLabel = "OPTION",
      description =
          "Option for the JVM of this command, which runs the main class of APP, such as --driver-option=-Xmx8g."
              + " One that code needs in order to load, such as --enable-preview or --add-modules,"
              + " also reaches the compiler and the JVM procs. Repeatable.",
      parameterConsumer = AnyValue.class)
  private List<String> driverOptions = List.of();

  /** Takes the next argument even if it is also an option of this command, as {@code -cp} is. */
  static final class AnyValue implements IParameterConsumer {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface has a Stack
    public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
      if (arguments.isEmpty()) {
        throw new ParameterException(command.commandLine(), "--driver-option needs a value");
      }
      List<String> values = new ArrayList<>(option.<List<String>>getValue());
      values.add(arguments.pop());
      option.setValue(values);
    }
  }

  @Option(
      names = "--debug",
      paramLabel = "RANK",
      description =
          "Make a JVM of APP wait for a debugger, and the job wait at its breakpoints: a rank such"
              + " as 2 or train[2], or `driver` for the main class. The port is on loopback, and"
              + " lets every user of that machine run code.",
      converter = DebugSession.Converter.class)
  private Optional<DebugSession> debug = Optional.empty();

  @Option(
      names = {"-n", "--shape"},
      paramLabel = "SHAPE",
      description =
          "Ranks of PROGRAM, outermost dimension first: host=2,slot=4 runs 4 ranks on each of"
              + " 2 hosts, and 4 runs 4 ranks on one host. Default: slot=1.")
  private Optional<Shape> shape = Optional.empty();

  @Option(
      names = "--stdin",
      description =
          "Forward standard input to rank 0 of PROGRAM. Other ranks, and rank 0 after a"
              + " restart, get empty input.")
  private boolean stdin;

  @Option(names = "--fail-fast", description = "Stop all ranks of PROGRAM as soon as one fails.")
  private boolean failFast;

  @Option(
      names = "--grace",
      converter = Arguments.GracePeriod.class,
      paramLabel = "TIME",
      description =
          "Time between SIGTERM and SIGKILL when the job is stopped, such as 2m. Default: 30s.")
  private Optional<Duration> grace = Optional.empty();

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "Print the stacks of the ranks and of APP, and stop the job after this time, such as 90m or 3d.",
      converter = Arguments.LongDuration.class)
  private Optional<Duration> timeLimit = Optional.empty();

  @Mixin private RecoveryOptions recovery;
  @Mixin private ProgramOptions programOptions;

  @Parameters(index = "0", paramLabel = "APP|PROGRAM", description = "The program to run.")
  private String program;

  @Parameters(index = "1..*", paramLabel = "ARG", description = "Arguments for the program.")
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws Exception {
    recovery.check();
    programOptions.check();
    node.tls().check();
    Config settings = http.settings().withFallback(node.file());
    boolean isShared = node.namesMesh();
    if (isShared && hosts.isPresent()) {
      throw invalid("--hosts starts a new mesh, so it can't be combined with --seed or --discover");
    }
    if (!isShared && node.hasAddress()) {
      throw invalid("--bind needs --seed or --discover; a new mesh listens only on loopback");
    }
    try {
      return followsDoubleDash()
          ? runProgram(settings, isShared)
          : runApplication(settings, isShared);
    } catch (Exception e) {
      Application.deleteBuild();
      throw e;
    }
  }

  /** Returns whether the program follows {@code --}. */
  private boolean followsDoubleDash() {
    List<String> all = spec.commandLine().getParseResult().originalArgs();
    int at = all.size() - arguments.size() - 1;
    return at > 0 && all.get(at - 1).equals("--");
  }

  private int runApplication(Config settings, boolean isShared) throws Exception {
    if (shape.isPresent() || stdin || programOptions.needsProgram()) {
      throw invalid(
          "--shape, --dir, --ready and --stdin are for programs after --: "
              + MeshCommands.DEFAULTS.line("run", "--shape", "slot=4", "--", program));
    }
    Launch launch =
        new Launch(
            Path.of(program),
            mainClass,
            classPaths,
            release,
            JvmOptions.of(Map.of(), driverOptions));
    if (Application.buildIfDue(launch)) {
      return ExitCode.OK;
    }
    Application application = Application.of(launch);
    JobWorlds worlds = worlds(settings);
    Config ofDriver =
        ConfigFactory.parseMap(
                Map.of(
                    "code",
                        texts(
                            isShared
                                ? application.codeToShip(launch, System.err::println)
                                : List.of()),
                    "files", texts(programOptions.files()),
                    "variables", programOptions.variableSetting()))
            .atPath("mesh.client")
            .withFallback(worlds.driverSettings())
            .withFallback(DebugSession.settings(debug));
    OutputPrinter printer = output.open();
    application.hiddenLibraries().ifPresent(warning -> printer.report("warning: " + warning));
    Driver driver =
        new Driver(spec.qualifiedName(), application, arguments, debug, Messages.of(printer));
    Supplier<RunMesh> mesh = mesh(ofDriver, settings, worlds, printer);
    driver.runWith(() -> new Run(driver, worlds, printer).execute(mesh, timeLimit));
    return ExitCode.OK;
  }

  private static List<String> texts(List<Path> values) {
    return values.stream().map(Path::toString).toList();
  }

  private int runProgram(Config settings, boolean isShared) throws Exception {
    if (debug.isPresent()) {
      throw invalid(
          "--debug is for Java applications; start a program after -- under its own debugger");
    }
    if (!driverOptions.isEmpty()) {
      throw invalid("--driver-option is for Java applications; a program after -- has no driver");
    }
    if (!classPaths.isEmpty() || release.isPresent()) {
      throw invalid("--class-path and --source are for Java applications, which follow no --");
    }
    JobWorlds worlds = worlds(settings);
    String name = ProgramJob.worldName(program, arguments) + (isShared ? "-" + worlds.id() : "");
    WorldSpec ranks = WorldSpec.named(name).withShape(shape.orElse(Shape.parse("slot=1")));
    ranks = programOptions.addTo(worlds.include(ranks), program, arguments, stdin);
    ranks = recovery.addTo(ranks, () -> client(settings));
    OutputPrinter printer = output.open();
    if (ranks.shape().size() == 1) {
      printer.expectOneRank();
    }
    UserProgram job = new ProgramJob(ranks, failFast, Messages.of(printer));
    return new Run(job, worlds, printer)
        .execute(mesh(ConfigFactory.empty(), settings, worlds, printer), timeLimit);
  }

  private JobWorlds worlds(Config settings) {
    return JobWorlds.withNewId(grace.orElseGet(() -> client(settings).duration("grace-period")));
  }

  /** Returns the settings of {@code mesh.client}, before there is a node that would check them. */
  static Settings client(Config settings) {
    Config all =
        NodeOptions.overReference(
            ConfigFactory.parseProperties(System.getProperties())
                .withFallback(settings)
                .withFallback(ConfigFiles.application()));
    MissingUnits.check(all);
    return Settings.at(all, "mesh.client");
  }

  /**
   * Returns a supplier of the mesh for this run: a running mesh if the options name one, or else a
   * new one in this JVM. The supplier reads the system properties when it is called, so it sees
   * those that the driver has set.
   */
  private Supplier<RunMesh> mesh(
      Config ofDriver, Config settings, JobWorlds worlds, OutputPrinter printer) {
    boolean isShared = node.namesMesh();
    if (!isShared) {
      node.tls().warnIfInsecure();
      printer.hostsShareStreams();
    }
    return () -> {
      ConfigFactory.invalidateCaches();
      Config client = ofDriver.withFallback(http.settings()).withFallback(SharedMesh.CLIENT);
      return isShared
          ? new SharedMesh(node.loadClient(client, NodeOptions.defaults(0)))
          : new OwnMesh(
              hosts, port, ofDriver.withFallback(settings), node.tls(), worlds, printer::report);
    };
  }

  private ParameterException invalid(String reason) {
    return new ParameterException(spec.commandLine(), reason);
  }
}
