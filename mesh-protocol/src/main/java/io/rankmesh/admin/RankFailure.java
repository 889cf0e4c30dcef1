package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One failure of a rank: its process has exited, its host is lost, or one of its actors has failed.
 *
 * @param at time of the failure on the clock of its host, or of the report if that is unknown
 * @param health how the proc exited; alive if only an actor has failed
 * @param actor the failed actor
 * @param thrown the exception that crashed the actor, or that the program printed before it exited
 * @param origin whether another rank may have caused the failure
 * @param node the node of its host; empty if unknown
 * @param pid the process ID; 0 if unknown
 */
@ApiMayChange
@JsonTypeName("rank-failure")
public record RankFailure(
    ProcId proc,
    Instant at,
    ProcHealth health,
    Optional<ActorId> actor,
    Optional<StackTrace> thrown,
    ErrorOrigin origin,
    String node,
    long pid) {
  /** Number of output lines that are kept, each truncated. */
  private static final int MAX_OUTPUT = 5;

  private static final int MAX_LINE = 200;

  /** Matches numbers, addresses and hashes, which differ between otherwise identical failures. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\b(0x)?(?=[a-z-]*\\d)[0-9a-f][0-9a-f-]{7,}\\b|@[0-9a-f]+\\b|\\d+([.:,]\\d+)*+");

  /**
   * Creates the failure of a proc. Its exit report may provide the time and the exception.
   *
   * @hidden
   */
  @InternalApi
  public static RankFailure ofProc(
      ProcId proc, ProcHealth health, Instant reported, String node, long pid) {
    if (!(health instanceof ProcHealth.Exited exited)) {
      return new RankFailure(
          proc, reported, health, Optional.empty(), Optional.empty(), ErrorOrigin.OWN, node, pid);
    }
    ProcExit exit = exited.exit();
    // The output of a proc that has ended with its host does not explain the failure.
    boolean isOwn = health.lostHost().isEmpty();
    List<String> printed =
        exit.stderrTail().stream().filter(line -> isOwn && !line.isBlank()).toList();
    List<String> last =
        printed.subList(Math.max(0, printed.size() - MAX_OUTPUT), printed.size()).stream()
            .map(line -> line.length() <= MAX_LINE ? line : line.substring(0, MAX_LINE) + " ...")
            .toList();
    ProcExit kept = new ProcExit(exit.outcome(), last);
    Optional<StackTrace> thrown = StackTrace.find(printed);
    return new RankFailure(
        proc,
        exit.at().orElse(reported),
        new ProcHealth.Exited(kept),
        Optional.empty(),
        thrown,
        ErrorOrigin.of(kept, thrown),
        node,
        pid);
  }

  /**
   * Creates the failure of an actor.
   *
   * @hidden
   */
  @InternalApi
  public static RankFailure ofActor(
      ActorId actor, StackTrace thrown, Instant at, String node, long pid) {
    return new RankFailure(
        actor.owner(),
        at,
        new ProcHealth.Alive(),
        Optional.of(actor),
        Optional.of(thrown),
        ErrorOrigin.of(thrown),
        node,
        pid);
  }

  /** Returns the address of the host, such as {@code 10.0.0.1:25521}, if its loss is the cause. */
  public Optional<String> lostHost() {
    return health.lostHost().map(Addresses::hostAndPort);
  }

  public int rank() {
    return proc.rank().value();
  }

  /** Returns the last lines of standard error, oldest first. */
  public List<String> output() {
    return health instanceof ProcHealth.Exited exited ? exited.exit().stderrTail() : List.of();
  }

  /** Returns what happened, such as {@code exited with code 1: ValueError: no data}. */
  public String cause() {
    return how() + thrown.map(error -> ": " + error).orElse("");
  }

  /**
   * Returns the {@link #cause} without the exception.
   *
   * @hidden
   */
  @InternalApi
  public String how() {
    if (actor.isPresent()) {
      return "failed";
    }
    return health instanceof ProcHealth.Exited exited
        ? exited.exit().outcome()
            + (exited.exit().outcome() instanceof Outcome.NeverJoined && !node.isEmpty()
                ? " (host " + Addresses.hostAndPort(node) + ")"
                : "")
        : health.toString();
  }

  /**
   * Returns a key that is the same for identical failures on different ranks. It omits numbers and
   * addresses in messages and, for errors about a peer, the stack frame. All ranks of a lost host
   * have one key.
   *
   * @hidden
   */
  @InternalApi
  public String kind() {
    if (lostHost().isPresent()) {
      return how();
    }
    if (health.notStarted().isPresent()) {
      return withoutNumbers(health.notStarted().get().error()); // leaves out the host's name
    }
    String how =
        exitCode()
            .filter(code -> isAboutToExit())
            .map(code -> new ProcExit.Outcome.Exited(code).toString())
            .orElseGet(this::how);
    return exitCode().map(String::valueOf).orElse("")
        + withoutNumbers(how + ": " + evidence())
        + thrown.flatMap(StackTrace::frame).filter(frame -> !isAboutPeer()).orElse("");
  }

  /**
   * Replaces numbers, addresses and hashes with {@code #}, because they differ between the texts of
   * otherwise identical failures.
   *
   * @hidden
   */
  @InternalApi
  public static String withoutNumbers(String text) {
    return VARIABLE.matcher(text).replaceAll("#");
  }

  /** Returns whether the rank is merely unreachable, and so may respond again. */
  public boolean isUnreachable() {
    return health instanceof ProcHealth.Unreachable;
  }

  /**
   * Returns whether a program was stopped after it had printed its exception.
   *
   * @hidden
   */
  @InternalApi
  public boolean isAboutToExit() {
    return health instanceof ProcHealth.Exited exited
        && exited.exit().outcome() instanceof ProcExit.Outcome.Failing;
  }

  /** Returns whether the error is about another process, such as a broken connection. */
  public boolean isAboutPeer() {
    return origin == ErrorOrigin.PEER;
  }

  /** Returns the exit code of a process as a shell reports it. */
  public Optional<Integer> exitCode() {
    return health instanceof ProcHealth.Exited exited
        ? Optional.of(exited.exit().code())
        : Optional.empty();
  }

  /** Returns the error message, or else the last line of output. */
  private String evidence() {
    List<String> output = output();
    return thrown.map(StackTrace::error).orElse(output.isEmpty() ? "" : output.getLast());
  }

  /** Returns text such as {@code train[3] was killed by signal 9}. */
  @Override
  public String toString() {
    return actor.map(failed -> "actor " + failed).orElse("proc " + proc) + " " + cause();
  }
}
