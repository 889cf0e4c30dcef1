package io.rankmesh.cli.world;

import io.rankmesh.Mesh;
import io.rankmesh.NamedActor;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.report.ActorReport;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code mesh actor}: the commands for an actor on ranks of a world. */
@Command(
    name = "actor",
    description = "Spawns, stops and inspects actors on the ranks of a world.",
    subcommands = {ActorCommand.Spawn.class, ActorCommand.Stop.class, ActorCommand.Status.class})
public final class ActorCommand {
  /** Base class: selects the actor and its ranks. */
  abstract static class ActorSubcommand extends MeshCommand {
    static final String NAME = "Name of the actor on each rank.";

    @Option(
        names = "--rank",
        paramLabel = "R",
        description = "Select this rank of the world. Repeatable.",
        converter = Arguments.RankNumber.class)
    private List<Integer> ranks = List.of();

    /** Returns the selected ranks; empty if the world was omitted. */
    abstract Optional<SliceName> where();

    abstract String name();

    @Override
    protected void check() {
      if (where().filter(slice -> !slice.isAll()).isPresent() && !ranks.isEmpty()) {
        throw invalid(
            "%s and --rank %s: select the ranks only once".formatted(where().get(), ranks.get(0)));
      }
    }

    @Override
    protected final int run(Connection connection) {
      Mesh mesh = connection.attach();
      SliceName where = where().orElseGet(() -> SliceName.all(onlyWorld(mesh, false)));
      NamedActor actor =
          Await.value(
              ranks.isEmpty()
                  ? mesh.actor(where, name())
                  : mesh.actor(where.world(), name(), ranks));
      return run(actor, new ActorReport(where.world(), name(), mesh.admin().commands()));
    }

    abstract int run(NamedActor actor, ActorReport report);

    /** Formats the selection, for example {@code counter on all ranks of train}. */
    final String selection() {
      SliceName where = where().orElseThrow();
      String name = name();
      if (!where.isAll()) {
        return name + " on " + where;
      }
      String selected = ranks.stream().map(String::valueOf).collect(Collectors.joining(", "));
      return name
          + " on "
          + (selected.isEmpty() ? "all ranks" : "rank " + selected)
          + " of "
          + where;
    }
  }

  /** Base class of the commands that change something, and so need the name of the world. */
  abstract static class ActorChange extends ActorSubcommand {
    @Parameters(index = "0", paramLabel = "WORLD", description = Arguments.RANKS)
    private SliceName where;

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = NAME,
        converter = Arguments.ActorName.class)
    private String name;

    @Override
    Optional<SliceName> where() {
      return Optional.of(where);
    }

    @Override
    String name() {
      return name;
    }
  }

  /** {@code mesh actor spawn}. */
  @Command(
      name = "spawn",
      description = {
        "Spawns an actor on each selected rank.",
        "If it fails on any rank, the actors that this command spawned are stopped."
      })
  static final class Spawn extends ActorChange {
    @Parameters(
        index = "2",
        paramLabel = "TYPE",
        description =
            "Name of a registered actor type, or CLASS#NAME for a type that a class declares,"
                + " such as com.example.Greeter#greeter.")
    private String type;

    @Option(
        names = "--params",
        paramLabel = "JSON",
        defaultValue = "{}",
        description = "Parameters for the actor. Default: ${DEFAULT-VALUE}.",
        converter = Arguments.Json.class)
    private String params;

    @Override
    int run(NamedActor actor, ActorReport report) {
      log("starting " + selection());
      return print(report.started(type, Await.value(actor.spawn(type, params))));
    }
  }

  /** {@code mesh actor stop}. */
  @Command(name = "stop", description = "Stops an actor on each selected rank.")
  static final class Stop extends ActorChange {
    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        defaultValue = "5s",
        description = "How long to wait for the actor to stop. Default: ${DEFAULT-VALUE}.")
    private Duration timeout;

    @Override
    int run(NamedActor actor, ActorReport report) {
      log("stopping " + selection());
      return print(report.stopped(Await.value(actor.stop(timeout))));
    }
  }

  /** {@code mesh actor status}. */
  @Command(
      name = "status",
      description = {
        "Shows the status of an actor on each selected rank.",
        "Exits with 1 if, on any rank, the actor has failed or is unknown, or the proc does"
            + " not reply."
      })
  static final class Status extends ActorSubcommand {
    @Parameters(
        index = "0..1",
        arity = "1..2",
        paramLabel = "[WORLD] NAME",
        hideParamSyntax = true,
        description = {"WORLD: " + Arguments.RANKS + ONLY_WORLD, "NAME: " + NAME})
    private List<String> words;

    @Override
    Optional<SliceName> where() {
      return words.size() == 1 ? Optional.empty() : Optional.of(SliceName.parse(words.get(0)));
    }

    @Override
    String name() {
      return new Arguments.ActorName().convert(words.get(words.size() - 1));
    }

    @Override
    protected void check() {
      try {
        name();
        super.check();
      } catch (IllegalArgumentException | TypeConversionException e) {
        throw invalid(e.getMessage());
      }
    }

    @Override
    int run(NamedActor actor, ActorReport report) {
      return print(report.status(Await.value(actor.status())));
    }
  }
}
