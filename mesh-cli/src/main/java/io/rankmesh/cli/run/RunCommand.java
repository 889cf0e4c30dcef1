package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.NodeConfig;
import io.rankmesh.WorldSpec;
import io.rankmesh.cli.application.Application;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.ProgramOptions;
import io.rankmesh.cli.options.RecoveryOptions;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.topology.Shape;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
          + " classes, or a Maven project, which is compiled first. A jar may contain its"
          + " libraries, list them in its manifest, or be a Spring Boot jar. If the mesh has"
          + " the same library, the mesh's version is used.",
      "%nPROGRAM, after --, is any executable. It runs once per rank, with torchrun's"
          + " environment variables (RANK, WORLD_SIZE, ...).",
      "%nWithout --seed, the command starts a control plane and hosts on this machine,"
          + " and stops them afterwards. Options of `mesh run` must precede APP or --.%n"
    },
    exitCodeList = {
      "0:APP exited with 0, or PROGRAM exited with 0 on every rank.",
      "1:The program could not run, or the control plane or the last host was lost.",
      "2:The command line is invalid.",
      "N:The exit code of APP, or of the rank that failed first (128 + n for signal n)."
    },
    footer = {
      "%nEach line of output is prefixed with its rank. Identical lines from several"
          + " ranks are printed once. Ranks of APP that run inside the JVM of their host appear"
          + " as `host 0 | ...`; with --seed, their output stays on the host.",
      "%nExamples:",
      "  mesh run my-app.jar --epochs 8",
      "  mesh run --shape host=2,slot=4 -- python3 train.py"
    })
public final class RunCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      description =
          "Number of hosts to start, 1 to 64. Default: 2 for APP, and as many as --shape needs for"
              + " PROGRAM.",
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

  @Option(
      names = "--seed",
      paramLabel = "ADDRESS",
      description =
          "Use the running mesh at this address instead of starting one. The code of APP is"
              + " shipped to worlds with JVM procs. The program's worlds are stopped when it exits."
              + " Repeatable.",
      converter = Arguments.Seed.class)
  private List<String> seeds = List.of();

  @Option(
      names = "--bind",
      paramLabel = "HOST",
      defaultValue = "127.0.0.1",
      description = {
        "With --seed: address at which the nodes can reach this machine.",
        "Default: ${DEFAULT-VALUE}."
      })
  private String bind;

  @ArgGroup private TlsOptions tls = new TlsOptions();

  @Option(
      names = "--main",
      paramLabel = "CLASS",
      description =
          "Main class of APP. Default: the one in the manifest, or the only class with a main"
              + " method.")
  private Optional<String> mainClass = Optional.empty();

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
    tls.warnIfInsecure();
    return followsDoubleDash() ? runRanks() : runApplication();
  }

  /** Returns whether the program follows {@code --}. */
  private boolean followsDoubleDash() {
    List<String> all = spec.commandLine().getParseResult().originalArgs();
    int at = all.size() - arguments.size() - 1;
    return at > 0 && all.get(at - 1).equals("--");
  }

  private int runApplication() throws Exception {
    if (shape.isPresent() || stdin || programOptions.isAnySet()) {
      throw new ParameterException(
          spec.commandLine(),
          "--shape, --env, --dir, --file, --ready and --stdin are for programs after --: mesh run --shape slot=4 -- "
              + program);
    }
    Application application = Application.of(Path.of(program), mainClass);
    ApplicationRun run = new ApplicationRun("mesh run", application, arguments);
    return seeds.isEmpty()
        ? run.onNewMesh(hosts.orElse(2), MeshProcesses.freePort(port), true, tls)
        : run.onRunningMesh(client());
  }

  private int runRanks() {
    WorldSpec ranks =
        WorldSpec.named(RankRun.worldName(program, arguments, !seeds.isEmpty()))
            .shape(shape.orElse(Shape.parse("slot=1")));
    ranks = programOptions.addTo(ranks, program, arguments, stdin);
    ranks = recovery.addTo(ranks, () -> ConfigFactory.load().getConfig("mesh.client"));
    RankRun run = new RankRun(ranks, failFast);
    if (seeds.isEmpty()) {
      return run.onNewMesh(hosts, MeshProcesses.freePort(port), tls);
    }
    return run.onRunningMesh(client());
  }

  private Config client() {
    return tls.applyTo(NodeConfig.detached()).address(bind, 0).seeds(seeds).load();
  }
}
