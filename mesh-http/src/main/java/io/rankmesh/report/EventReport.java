package io.rankmesh.report;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.ProcId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The report of a world event. The state of all worlds is printed with one line per world. */
public final class EventReport {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

  private EventReport() {}

  /**
   * Returns the report of an event.
   *
   * @param time when the event was received, in the time zone of the user
   */
  public static Report of(WorldEvent event, ZonedDateTime time) {
    String type = event.getClass().getSimpleName();
    Json json =
        new Json()
            .with("event", type.substring(0, 1).toLowerCase(Locale.ROOT) + type.substring(1))
            .with("time", time.toInstant().toString());
    if (event instanceof WorldEvent.Change change) {
      String world = change.world().name();
      String kind =
          event instanceof WorldEvent.ProcLost lost && lost.health().isStoppedOnRequest()
              ? "proc stopped"
              : Words.constant(event).toLowerCase(Locale.ROOT).replace('_', ' ');
      return new Report(line(time, world, kind, describe(change, json.with("world", world))), json);
    }
    List<WorldSnapshot> worlds = ((WorldEvent.Current) event).snapshot().worlds();
    String text =
        worlds.isEmpty()
            ? line(time, "-", "state", "there are no worlds")
            : worlds.stream()
                .map(world -> line(time, world.world().name(), "state", state(world)))
                .collect(Collectors.joining("\n"));
    return new Report(text, WorldReport.json(((WorldEvent.Current) event).snapshot(), json));
  }

  private static String line(ZonedDateTime time, String world, String kind, String detail) {
    String text = "%s  %-14s  %-14s  %s".formatted(TIME.format(time), world, kind, detail);
    return Words.printable(text.stripTrailing());
  }

  private static String state(WorldSnapshot world) {
    String text = world.status() + ", shape " + world.shape();
    return world.status().isOver()
        ? text
        : "%s, %s of %s procs alive"
            .formatted(text, WorldReport.alive(world), WorldReport.sizeText(world));
  }

  /** Adds the details of an event to its JSON object, and returns them as text. */
  private static String describe(WorldEvent.Change change, Json json) {
    if (change instanceof WorldEvent.Created created) {
      json.with("shape", created.shape().toString()).with("size", created.shape().size());
      return "shape " + created.shape();
    }
    if (change instanceof WorldEvent.ProcJoined joined) {
      addProc(json, joined.proc()).with("pid", joined.pid()).with("node", joined.node());
      return joined.proc() + ", pid " + joined.pid() + " on " + joined.node();
    }
    if (change instanceof WorldEvent.ProcLost lost) {
      addProc(json, lost.proc())
          .with("health", Words.constant(lost.health()))
          .with("cause", WorldReport.cause(lost.health()).orElse(""))
          .with("stderr", WorldReport.stderr(lost.health()));
      return lost.proc() + " " + lost.health();
    }
    if (change instanceof WorldEvent.ProcCompleted completed) {
      addProc(json, completed.proc());
      return completed.proc().toString();
    }
    if (change instanceof WorldEvent.ProcWarning warning) {
      addProc(json, warning.proc()).with("warning", warning.warning());
      return warning.proc() + " " + warning.warning();
    }
    if (change instanceof WorldEvent.Checkpointed event) {
      addProc(json, event.proc()).with("checkpoint", event.checkpoint());
      return event.proc() + ": " + event.checkpoint();
    }
    if (change instanceof WorldEvent.ActorFailed event) {
      FailedActor failed = event.failed();
      addProc(json.with("actor", failed.actor()), failed.actor().owner())
          .with("cause", failed.cause())
          .with("at", failed.at().toString());
      return failed.toString();
    }
    if (change instanceof WorldEvent.Unhealthy unhealthy) {
      return causes(unhealthy.causes(), json);
    }
    if (change instanceof WorldEvent.Failed failed) {
      return causes(failed.causes(), json);
    }
    return change instanceof WorldEvent.Evicted evicted ? causes(evicted.causes(), json) : "";
  }

  private static Json addProc(Json json, ProcId proc) {
    return json.with("proc", proc).with("rank", proc.rank().value());
  }

  private static String causes(List<String> causes, Json json) {
    json.with("causes", causes);
    return String.join("\n  ", causes);
  }
}
