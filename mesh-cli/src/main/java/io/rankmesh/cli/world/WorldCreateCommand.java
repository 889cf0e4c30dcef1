package io.rankmesh.cli.world;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.ProgramOptions;
import io.rankmesh.cli.options.RecoveryOptions;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.internal.view.Words;
import io.rankmesh.internal.view.WorldDetails;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code mesh world create}. */
@Command(
    name = "create",
    customSynopsis = "mesh world create [OPTIONS] --shape=SHAPE NAME",
    description = {
      "Creates a world and waits until it is LIVE.",
      "A world that does not become LIVE is stopped. Ctrl-C interrupts the command, not"
          + " the creation."
    },
    footer = {
      "%nExample, a program that runs in the background:",
      "  mesh world create job --shape slot=4 --exec python3 --arg train.py"
    })
public final class WorldCreateCommand extends MeshCommand {
  private static final int PROGRESS_STEPS = 4;

  /** Where procs run. */
  public enum Procs {
    local,
    shared,
    jvm
  }

  @Parameters(paramLabel = "NAME", description = "Name of the world.")
  private WorldId world;

  @Option(
      names = "--shape",
      required = true,
      paramLabel = "SHAPE",
      description = "Dimensions and sizes, outermost first: host=2,slot=4 has 8 ranks.")
  private Shape shape;

  @Option(
      names = "--procs-per-host",
      paramLabel = "N",
      description =
          "Number of ranks on each host. By default, a host runs the ranks that share an index in"
              + " the first dimension, or all ranks if there is only one dimension.",
      converter = Arguments.Count.class)
  private Optional<Integer> procsPerHost = Optional.empty();

  @Option(
      names = "--procs",
      paramLabel = "local|shared|jvm",
      description =
          "Run the procs inside their host's JVM (local), in one more JVM on each host (shared), or each in its own (jvm). Default: local.")
  private Optional<Procs> procs = Optional.empty();

  @Option(
      names = "--exec",
      paramLabel = "PROGRAM",
      description = "Run this external program on each rank.")
  private Optional<String> program = Optional.empty();

  @Option(
      names = "--arg",
      paramLabel = "ARG",
      description = "One argument for the program, even if it looks like an option. Repeatable.",
      parameterConsumer = NextArgument.class)
  private List<String> arguments = new ArrayList<>();

  @Mixin private ProgramOptions programOptions;

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "Labels for the world, separated by commas. Repeatable.")
  private List<Labels> labels = List.of();

  @Option(
      names = "--proc-label",
      paramLabel = "KEY=VALUE",
      description = "Labels for each proc, separated by commas. Repeatable.")
  private List<Labels> procLabels = List.of();

  @Mixin private RecoveryOptions recovery;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description =
          "How long the world may take to become LIVE. By default, there is no limit as long"
              + " as ranks keep joining.")
  private Optional<Duration> timeout = Optional.empty();

  @Option(
      names = "--grace",
      converter = Arguments.GracePeriod.class,
      paramLabel = "TIME",
      description = "How long each rank may take to stop before it is killed. Default: 30s.")
  private Optional<Duration> grace = Optional.empty();

  @Option(names = "--no-wait", description = "Do not wait until the world is LIVE.")
  private boolean noWait;

  /** Number of procs that have joined. Accessed only by the event consumer. */
  private long joined;

  @Override
  protected void check() {
    if (world.isReserved()) {
      throw invalid(
          world + ": reserved name; choose one other than system and user, not starting with host");
    }
    if (program.isPresent() && procs.isPresent()) {
      throw invalid("--exec and --procs can't be combined");
    }
    if (program.isEmpty() && !arguments.isEmpty()) {
      throw invalid("--arg requires --exec");
    }
    if (program.isEmpty() && programOptions.needsProgram()) {
      throw invalid("--dir and --ready require --exec");
    }
    boolean isLocal = program.isEmpty() && procs.orElse(Procs.local) == Procs.local;
    if (isLocal && !(programOptions.files().isEmpty() && programOptions.variables().isEmpty())) {
      throw invalid("--env and --file require --exec, --procs shared or --procs jvm");
    }
    recovery.check();
    programOptions.check();
    labels("--label", labels);
    labels("--proc-label", procLabels);
  }

  @Override
  protected int run(Connection connection) {
    Mesh mesh = connection.attach();
    log("creating world " + world + ", shape " + shape);
    WorldSpec spec = spec(connection.settings());
    if (noWait) {
      Await.value(mesh.requestWorld(spec));
    } else {
      create(mesh, spec);
    }
    return print(
        WorldDetails.of(find(mesh, List.of(world)).get(0)),
        details -> TextRenderer.world(details, WallClock.now()));
  }

  private WorldSpec spec(Settings client) {
    WorldSpec spec = environment(WorldSpec.named(world.name()).withShape(shape));
    spec = timeout.map(spec::withTimeout).orElse(spec);
    spec = grace.map(spec::withGracePeriod).orElse(spec);
    for (Map.Entry<String, String> label : labels("--label", labels).entries().entrySet()) {
      spec = spec.withLabel(label.getKey(), label.getValue());
    }
    for (Map.Entry<String, String> label :
        labels("--proc-label", procLabels).entries().entrySet()) {
      spec = spec.withProcLabel(label.getKey(), label.getValue());
    }
    spec = procsPerHost.map(spec::withProcsPerHost).orElse(spec);
    return recovery.addTo(spec, () -> client);
  }

  private WorldSpec environment(WorldSpec spec) {
    if (program.isPresent()) {
      return programOptions.addTo(spec, program.get(), arguments, false);
    }
    return switch (procs.orElse(Procs.local)) {
      case local -> spec.withLocalProcs();
      case shared -> programOptions.addTo(spec.withSharedJvms());
      case jvm -> programOptions.addTo(spec.withJvmProcs());
    };
  }

  private void create(Mesh mesh, WorldSpec spec) {
    EventSubscription progress =
        Await.value(mesh.events(SnapshotFilter.world(world), this::onEvent));
    Thread interrupted = new Thread(() -> onInterrupt(mesh), "interrupted");
    Runtime.getRuntime().addShutdownHook(interrupted);
    try {
      Await.value(mesh.createWorld(spec));
      WorldSnapshot created = find(mesh, List.of(world)).get(0);
      if (created.status() instanceof WorldStatus.Failed) {
        throw new MeshException("world " + world + ": " + created.problems());
      }
    } finally {
      Await.closed(progress);
      Await.removeHook(interrupted);
    }
  }

  private void onInterrupt(Mesh mesh) {
    log(
        "interrupted; the creation of world %s continues: see `%s`"
            .formatted(world, mesh.admin().commands().line("world show", world)));
  }

  private void onEvent(WorldEvent event) {
    if (event instanceof WorldEvent.ProcJoined) {
      joined++;
      if (isProgress(joined, shape.size())) {
        log(
            "world "
                + world
                + ": "
                + joined
                + " of "
                + Words.count(shape.size(), "proc")
                + " joined");
      }
    }
  }

  /** Returns whether another quarter of the ranks has joined. */
  static boolean isProgress(long joined, int size) {
    return joined * PROGRESS_STEPS / size > (joined - 1) * PROGRESS_STEPS / size;
  }

  /** Adds the next argument to a list. By default, picocli refuses one such as {@code -h}. */
  static final class NextArgument implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> rest, ArgSpec option, CommandSpec command) {
      if (rest.isEmpty()) {
        throw new ParameterException(command.commandLine(), "--arg requires a value");
      }
      option.<List<String>>getValue().add(rest.pop());
    }
  }
}
