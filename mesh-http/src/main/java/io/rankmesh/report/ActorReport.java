package io.rankmesh.report;

import io.rankmesh.Reply;
import io.rankmesh.StopReport.Outcome;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.MeshCommands;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The report of a command for one actor, with a row for each rank. */
public final class ActorReport {
  private static final int MAX_PROBLEMS = 20;

  private final WorldId world;
  private final String name;
  private final MeshCommands commands;
  private final Table table = new Table("PROC", "ACTOR", "STATUS");
  private final List<Json> ranks = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  /**
   * The state of an actor.
   *
   * @param type empty if unknown
   * @param status RUNNING, STOPPED, FAILED and so on
   * @param cause the reason for a failure
   * @param activity what the actor is doing, if one message is taking long
   * @param asOf when the actor terminated, or the current time, in ISO 8601
   */
  record State(
      Optional<String> type,
      String status,
      Optional<String> cause,
      Optional<String> activity,
      Optional<String> asOf) {
    private static final Optional<String> NONE = Optional.empty();

    static State of(ActorInfo actor) {
      return new State(
          Optional.of(actor.actorType()),
          Words.constant(actor.status()),
          actor.status() instanceof Status.Failed failed ? Optional.of(failed.reason()) : NONE,
          actor.activity(),
          Optional.of(actor.asOf().toString()));
    }

    static State stopped(Optional<String> how) {
      return new State(NONE, "STOPPED", NONE, how, NONE);
    }

    /** Formats the state, such as {@code FAILED: boom} or {@code RUNNING, handling X for 12 s}. */
    String text() {
      return status + cause.map(": "::concat).orElse("") + activity.map(", "::concat).orElse("");
    }

    Json addTo(Json json) {
      return json.with("type", type)
          .with("status", status)
          .with("cause", cause)
          .with("activity", activity)
          .with("asOf", asOf);
    }
  }

  /** Creates an empty report of the actor with this name. */
  public ActorReport(WorldId world, String name, MeshCommands commands) {
    this.commands = commands;
    this.world = world;
    this.name = name;
  }

  /** Returns the report of a spawn. */
  public Report started(String type, List<ActorId> actors) {
    String simpleName = type.substring(type.indexOf('#') + 1);
    State running =
        new State(Optional.of(simpleName), "RUNNING", State.NONE, State.NONE, State.NONE);
    actors.forEach(actor -> add(actor.owner(), running));
    return report("can't start " + name);
  }

  /** Returns the report of a stop. */
  public Report stopped(Map<ProcId, Reply<Outcome>> outcomes) {
    return report(outcomes, this::addStopped, "can't stop " + name);
  }

  /** Returns the report of a status query. */
  public Report status(Map<ProcId, Reply<ActorInfo>> actors) {
    return report(actors, this::addActor, name + " has failed or is unknown on some ranks");
  }

  private <T> Report report(
      Map<ProcId, Reply<T>> replies, BiConsumer<ProcId, T> addValue, String failure) {
    replies.forEach(
        (proc, reply) -> {
          if (reply instanceof Reply.Value<T> value) {
            addValue.accept(proc, value.value());
          } else {
            String cause = reply.fold(Object::toString, why -> why);
            addProblem(proc, "UNKNOWN", cause, cause);
          }
        });
    return report(failure);
  }

  private void addActor(ProcId proc, ActorInfo actor) {
    State state = State.of(actor);
    state.cause().ifPresent(why -> problems.add(proc + "." + name + ": failed: " + why));
    add(proc, state);
  }

  private void addStopped(ProcId proc, Outcome outcome) {
    switch (outcome) {
      case STOPPED -> add(proc, State.stopped(Optional.empty()));
      case ABORTED -> add(proc, State.stopped(Optional.of("interrupted after the timeout")));
      case STILL_RUNNING ->
          addProblem(proc, "TIMEOUT", "still running; see `" + commands.line("tree", proc) + "`");
      case NOT_RUNNING -> addProblem(proc, "NOT_EXIST", outcome.toString());
      default -> addProblem(proc, "UNKNOWN", outcome.toString());
    }
  }

  private void addProblem(ProcId proc, String status, String cause) {
    addProblem(proc, status, cause, proc + "." + name + ": " + cause);
  }

  private void addProblem(ProcId proc, String status, String cause, String problem) {
    problems.add(problem);
    add(proc, new State(State.NONE, status, Optional.of(cause), State.NONE, State.NONE));
  }

  private void add(ProcId proc, State state) {
    table.row(proc, name + state.type().map(type -> " (" + type + ")").orElse(""), state.text());
    ranks.add(state.addTo(new Json().with("proc", proc).with("rank", proc.rank().value())));
  }

  private Report report(String failure) {
    Json json = new Json().with("world", world).with("name", name).with("ranks", ranks);
    if (problems.isEmpty()) {
      return new Report(table.text(), json);
    }
    List<String> lines = new ArrayList<>(List.of("world " + world + ": " + failure + ":"));
    problems.stream().limit(MAX_PROBLEMS).forEach(lines::add);
    if (problems.size() > MAX_PROBLEMS) {
      lines.add("and " + (problems.size() - MAX_PROBLEMS) + " more");
    }
    return new Report(table.text(), json, List.of(String.join("\n", lines).replace("\n", "\n  ")));
  }
}
