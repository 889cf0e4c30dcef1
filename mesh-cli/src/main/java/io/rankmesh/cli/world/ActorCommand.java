package io.rankmesh.cli.world;

import io.rankmesh.NamedActor;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.report.ActorReport;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh actor}: the commands for an actor on ranks of a world. */
@Command(
    name = "actor",
    description = "Starts, stops and shows actors on the ranks of a world.",
    subcommands = {ActorCommand.Spawn.class, ActorCommand.Stop.class, ActorCommand.Status.class})
public final class ActorCommand {
  /** Base class: selects the actor and its ranks. */
  abstract static class OfActor extends MeshCommand {
    @Parameters(
        index = "0",
        paramLabel = "WORLD",
        description = {"A world, or ranks of a world:", "train[3], 'train[host=0,gpu=0..8:2]'."})
    private SliceName where;

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "Name of the actor on each rank.",
        converter = Arguments.ActorName.class)
    private String name;

    @Option(
        names = "--rank",
        paramLabel = "R",
        description = "Only this rank of the world. Can be repeated.",
        converter = Arguments.RankNumber.class)
    private List<Integer> ranks = List.of();

    @Override
    protected void check() {
      if (!where.isAll() && !ranks.isEmpty()) {
        throw invalid(
            "%s and --rank %s: select the ranks only once".formatted(where, ranks.get(0)));
      }
    }

    @Override
    protected final int run(Connection connection) {
      NamedActor actor =
          Await.value(
              ranks.isEmpty()
                  ? connection.attach().actor(where, name)
                  : connection.attach().actor(where.world(), name, ranks));
      return run(actor, new ActorReport(where.world(), name));
    }

    abstract int run(NamedActor actor, ActorReport report);

    /** Formats the selection, for example {@code counter on all ranks of train}. */
    final String selection() {
      if (!where.isAll()) {
        return name + " on " + where;
      }
      String chosen = ranks.stream().map(String::valueOf).collect(Collectors.joining(", "));
      return name + " on " + (chosen.isEmpty() ? "all ranks" : "rank " + chosen) + " of " + where;
    }
  }

  /** {@code mesh actor spawn}. */
  @Command(
      name = "spawn",
      description = {
        "Starts an actor of a registered type on every rank of a world, or on some ranks.",
        "If it can't start on a rank, the actors that this command has started are stopped."
      })
  static final class Spawn extends OfActor {
    @Parameters(
        index = "2",
        paramLabel = "TYPE",
        description = "Name under which the type is registered with the procs.")
    private String type;

    @Option(
        names = "--params",
        paramLabel = "JSON",
        defaultValue = "{}",
        description = "Parameters of the type. Default: ${DEFAULT-VALUE}.",
        converter = Arguments.Json.class)
    private String params;

    @Override
    int run(NamedActor actor, ActorReport report) {
      log("starting " + selection());
      return print(report.started(type, Await.value(actor.spawn(type, params))));
    }
  }

  /** {@code mesh actor stop}. */
  @Command(
      name = "stop",
      description = "Stops an actor on every rank of a world, or on some ranks.")
  static final class Stop extends OfActor {
    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        defaultValue = "5s",
        description = "Time for the actor to stop. Default: ${DEFAULT-VALUE}.")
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
        "Shows the status of an actor on every rank of a world, or on some ranks.",
        "Exits with 1 if the actor has failed or is unknown on a rank."
      })
  static final class Status extends OfActor {
    @Override
    int run(NamedActor actor, ActorReport report) {
      return print(report.status(Await.value(actor.status())));
    }
  }
}
