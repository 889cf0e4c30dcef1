package io.rankmesh.cli.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.internal.view.JsonWriter;
import io.rankmesh.internal.view.KnownWorld;
import io.rankmesh.internal.view.StopView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.internal.view.Words;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** Base class of the commands for a running mesh: common options, connection and output. */
public abstract class MeshCommand implements Callable<Integer> {
  /** The suffix of the help text of an optional world parameter; see {@link #onlyWorld}. */
  protected static final String ONLY_WORLD = " Default: the only world.";

  protected static final String ONLY_OR_FINISHED_WORLD =
      " Default: the only world or, if none exists, the newest finished one.";

  @Spec protected CommandSpec spec;
  @Mixin private NodeOptions options;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public final Integer call() {
    check();
    try (Connection connection = new Connection(settings())) {
      return run(connection);
    }
  }

  /**
   * Runs another command for a running mesh with this connection. Errors are printed to stderr.
   *
   * @param command names and arguments, such as {@code rank restart train[3]}
   * @return the exit code
   */
  protected final int runOther(Connection connection, List<String> command) {
    CommandLine root = Arguments.register(new CommandLine(spec.root().userObject().getClass()));
    ParseResult parsed = root.parseArgs(command.toArray(String[]::new));
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
    }
    MeshCommand other = (MeshCommand) parsed.commandSpec().userObject();
    try {
      return other.run(connection);
    } catch (RuntimeException e) {
      other.log(other.spec.qualifiedName() + ": " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /** Returns the configuration of the client. */
  final Config settings() {
    Map<String, Object> defaults = new HashMap<>(NodeOptions.defaults(0, Arguments.DEFAULT_SEED));
    // Renew subscriptions often: after a takeover, the user sees no events until the next renewal.
    defaults.put("mesh.client.advanced.subscription-renewal", "3s");
    // A new JVM must first connect to each node, which is slow on a busy machine.
    defaults.put("mesh.client.inspect-timeout", "5s");
    return options.loadClient(ConfigFactory.empty(), defaults);
  }

  /** Throws a ParameterException if valid options can't be combined. */
  protected void check() {}

  /** Executes the command and returns its exit code. */
  protected abstract int run(Connection connection);

  /**
   * Prints a result to stdout, as JSON or as text.
   *
   * @return the exit code
   */
  protected final <V extends Record> int print(V view, Function<V, String> text) {
    out().println(json ? JsonWriter.line(view) : text.apply(view));
    out().flush();
    return ExitCode.OK;
  }

  /**
   * Prints the result of a stop to stdout, and its errors to stderr.
   *
   * @return the exit code: 1 if there are errors
   */
  protected final int print(StopView stop) {
    print(stop, TextRenderer::stop);
    stop.errors().forEach(error -> log(spec.qualifiedName() + ": " + error));
    return stop.errors().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  /** Returns whether the user has requested JSON. */
  protected final boolean isJson() {
    return json;
  }

  /** Prints a line to stderr. */
  protected final void log(String text) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(Words.printable(text)); // a rank's text may contain control characters
    err.flush();
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final Labels labels(String option, List<Labels> given) {
    return Arguments.labels(spec.commandLine(), option, given);
  }

  protected final ParameterException invalid(String reason) {
    return new ParameterException(spec.commandLine(), reason);
  }

  /**
   * Returns the default world of a read-only command.
   *
   * @param orFinished whether to fall back to the newest finished world
   * @throws MeshException unless there is exactly one; the message lists the existing worlds
   */
  protected static WorldId onlyWorld(Mesh mesh, boolean orFinished) {
    List<WorldId> worlds =
        Await.value(mesh.snapshot(SnapshotFilter.all())).worlds().stream()
            .map(WorldSnapshot::world)
            .toList();
    if (worlds.size() > 1) {
      throw new MeshException(
          "there are several worlds; name one of them: "
              + worlds.stream().map(WorldId::name).collect(Collectors.joining(", ")));
    }
    return worlds.stream()
        .findFirst()
        .or(() ->
            orFinished
                ? Await.value(mesh.admin().finishedWorlds()).stream()
                    .findFirst()
                    .map(FinishedWorld::world)
                : Optional.empty())
        .orElseThrow(() -> new MeshException("no worlds exist"));
  }

  /**
   * Returns the worlds with these names.
   *
   * @throws MeshException if one of them does not exist; the message lists the existing worlds
   */
  protected static List<WorldSnapshot> find(Mesh mesh, List<WorldId> names) {
    SnapshotFilter filter = new SnapshotFilter(names, Labels.none(), Labels.none());
    List<WorldSnapshot> found = Await.value(mesh.snapshot(filter)).worlds();
    for (WorldId name : names) {
      if (found.stream().noneMatch(world -> world.world().equals(name))) {
        Optional<FinishedWorld> finished =
            Await.value(mesh.admin().finishedWorld(name, Optional.empty()));
        if (finished.isPresent()) {
          throw new MeshException(finished.get().noLongerExists(mesh.admin().commands()));
        }
        throw unknown(mesh, name);
      }
    }
    return found;
  }

  /**
   * Returns a world that exists or has finished.
   *
   * @param id of a finished world; empty for the newest world of this name
   * @throws MeshException if there is none
   */
  protected static KnownWorld findOrFinished(Mesh mesh, WorldId name, Optional<String> id) {
    return Await.value(KnownWorld.find(mesh, name, id))
        .orElseThrow(() ->
            id.isEmpty()
                ? unknown(mesh, name)
                : new MeshException(
                    "world %s: no finished world has id %s; omit --id to list the ids"
                        .formatted(name, id.get())));
  }

  private static MeshException unknown(Mesh mesh, WorldId name) {
    String existing =
        Await.value(mesh.snapshot(SnapshotFilter.all())).worlds().stream()
            .map(world -> world.world().name())
            .collect(Collectors.joining(", "));
    return new MeshException(
        "world %s: there is no such world; %s"
            .formatted(
                name, existing.isEmpty() ? "no worlds exist" : "existing worlds: " + existing));
  }
}
