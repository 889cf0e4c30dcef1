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
      "Runs a program on a mesh, and exits with its code.",
      "APP is a Java program that uses a mesh: a jar, a directory with classes, or a Maven project."
          + " It finds the mesh with Mesh.connect().",
      "PROGRAM, after --, is any program. It runs once for each rank, which it finds in RANK. The"
          + " exit code is 0 if all ranks have returned 0, else that of the first that failed.",
      "Starts a control plane and hosts on this machine, and stops them at the end. Other commands,"
          + " such as `mesh ps`, find them at port 25520, or with --seed at the address that this"
          + " command prints."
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
          "Port of the control plane to start, or 0 for a free port. If it is in use, a free port is"
              + " selected. Default: 25520.",
      converter = Arguments.Port.class)
  private int port = Arguments.DEFAULT_PORT;

  @Option(
      names = "--seed",
      paramLabel = "ADDRESS",
      description = {
        "A node of a running mesh to use, instead of starting one. Can be repeated.",
        "The worlds of the program are stopped at its end.",
        "The hosts get the code of APP for worlds whose procs have their own JVM."
      },
      converter = Arguments.Seed.class)
  private List<String> seeds = List.of();

  @Option(
      names = "--bind",
      paramLabel = "HOST",
      defaultValue = "127.0.0.1",
      description = "With --seed: address of this machine that the nodes of the mesh can reach.")
  private String bind;

  @ArgGroup private TlsOptions tls = new TlsOptions();

  @Option(
      names = "--main",
      paramLabel = "CLASS",
      description = "Class of APP with the main method. Default: the only one that it has.")
  private Optional<String> mainClass = Optional.empty();

  @Option(
      names = {"-n", "--shape"},
      paramLabel = "SHAPE",
      description = "Ranks of PROGRAM: host=2,slot=4 runs it on 2 hosts, 4 times on each.")
  private Optional<Shape> shape = Optional.empty();

  @Option(
      names = "--stdin",
      description =
          "Pass the standard input of this command to rank 0 of PROGRAM. After a restart, rank 0 has"
              + " an empty input, as the other ranks have.")
  private boolean stdin;

  @Option(
      names = "--fail-fast",
      description = "End all ranks of PROGRAM as soon as one has failed.")
  private boolean failFast;

  @Mixin private RecoveryOptions recovery;
  @Mixin private ProgramOptions programOptions;

  @Parameters(index = "0", paramLabel = "APP|PROGRAM", description = "The program to run.")
  private String program;

  @Parameters(index = "1..*", paramLabel = "ARG", description = "Arguments of the program.")
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws Exception {
    recovery.check();
    programOptions.check();
    tls.warnIfInsecure();
    return isForRanks() ? runRanks() : runApplication();
  }

  /** Returns whether the program follows {@code --}. */
  private boolean isForRanks() {
    List<String> all = spec.commandLine().getParseResult().originalArgs();
    int at = all.size() - arguments.size() - 1;
    return at > 0 && all.get(at - 1).equals("--");
  }

  private int runApplication() throws Exception {
    if (shape.isPresent() || stdin || programOptions.areGiven()) {
      throw new ParameterException(
          spec.commandLine(),
          "--shape, --env, --dir, --file, --ready and --stdin are for programs after --: mesh run --shape slot=4 -- "
              + program);
    }
    Application application = Application.of(Path.of(program), mainClass);
    ProgramRun run = new ProgramRun("mesh run", application, arguments);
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
