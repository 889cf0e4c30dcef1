package io.rankmesh.admin;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MalformedNameException;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One failure of a rank: its process has exited, its host is lost, or one of its actors has failed.
 *
 * @param at time of the failure on the clock of its host, or of the report if that is unknown
 * @param health how the proc exited; alive if only an actor has failed
 * @param actor the failed actor
 * @param thrown the exception that crashed the actor, or that the program printed before it exited
 * @param node the node of its host; empty if unknown
 * @param pid the process ID; 0 if unknown
 */
public record RankFailure(
    ProcId proc,
    Instant at,
    ProcHealth health,
    Optional<ActorId> actor,
    Optional<StackTrace> thrown,
    String node,
    long pid) {
  /** Number of output lines that are kept, each truncated. */
  private static final int MAX_OUTPUT = 5;

  private static final int MAX_LINE = 200;

  private static final int SIGKILL = 9;

  private static final Pattern PEER =
      Pattern.compile(
          "connection ?(was |has been |is |already )?(refused|reset|closed|aborted|lost|loss|failure)"
              + "|broken ?pipe|socket (is )?closed|closedchannel|(?-i:[Pp]eers?(?![a-z]))"
              + "|no route to host|(host|network) is unreachable"
              + "|connect(ion)?(exception|error|reseterror)|closed (the )?connection|disconnect"
              + "|timed?[ -]?out|deadline.?exceeded|no (answer|reply)|did not (answer|reply|respond|join)"
              + "|can('t|not) (answer|reply|be reached)|could not be delivered"
              + "|service unavailable|(?-i:UNAVAILABLE)|bad gateway"
              + "|\\bremote (end|side|host|process)|\\bcancell?ed|cancellation|interrupted"
              + "|\\b(worker|process|node|actor|rank|server)( \\S+)? (has |is |was )?"
              + "(died|gone|lost|crashed|failure|went away|terminated)"
              + "|dist(backend|network|store)error|\\bnccl|\\bgloo"
              + "|processgroup|rendezvous|tcpstore|the world (was|no longer)|barrier|collective"
              + "|heartbeat",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern NAMED =
      Pattern.compile(
          "(proc |actor )?(?<name>(?<proc>[\\w-]+\\[\\d+])(\\.[\\w-]+\\[\\d+])?):? (?<why>.*)");

  /** Numbers, addresses and hashes, which differ between otherwise identical failures. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\b(0x)?(?=[a-z-]*\\d)[0-9a-f][0-9a-f-]{7,}\\b|@[0-9a-f]+\\b|\\d+([.:,]\\d+)*");

  /** Creates the failure of a proc. Its exit report may provide the time and the exception. */
  public static RankFailure ofProc(
      ProcId proc, ProcHealth health, Instant reported, String node, long pid) {
    if (!(health instanceof ProcHealth.Exited exited)) {
      return new RankFailure(proc, reported, health, Optional.empty(), Optional.empty(), node, pid);
    }
    ProcExit exit = exited.exit();
    boolean isOwn = health.lostHost().isEmpty(); // otherwise its output explains nothing
    List<String> printed =
        exit.stderrTail().stream().filter(line -> isOwn && !line.isBlank()).toList();
    List<String> last =
        printed.subList(Math.max(0, printed.size() - MAX_OUTPUT), printed.size()).stream()
            .map(line -> line.length() <= MAX_LINE ? line : line.substring(0, MAX_LINE) + " ...")
            .toList();
    return new RankFailure(
        proc,
        exit.at().orElse(reported),
        new ProcHealth.Exited(new ProcExit(exit.outcome(), last)),
        Optional.empty(),
        StackTrace.find(printed),
        node,
        pid);
  }

  /** Creates the failure of an actor. */
  public static RankFailure ofActor(
      ActorId actor, StackTrace thrown, Instant at, String node, long pid) {
    return new RankFailure(
        actor.owner(),
        at,
        new ProcHealth.Alive(),
        Optional.of(actor),
        Optional.of(thrown),
        node,
        pid);
  }

  /**
   * Creates the failure that an error describes. Its time is unknown, so all such failures count as
   * simultaneous.
   *
   * @param error text that starts with the name of an actor or proc
   * @return empty if the text does not start with such a name
   */
  public static Optional<RankFailure> ofError(String error) {
    Matcher named = NAMED.matcher(error.lines().findFirst().orElse(""));
    if (!named.matches()) {
      return Optional.empty();
    }
    String name = named.group("name");
    String why = named.group("why");
    try {
      return Optional.of(
          new RankFailure(
              ProcId.parse(named.group("proc")),
              Instant.EPOCH,
              new ProcHealth.ConnectionFailure(why),
              Optional.of(name).filter(any -> any.contains("].")).map(ActorId::parse),
              Optional.of(new StackTrace(why, Optional.empty())),
              "",
              0));
    } catch (MalformedNameException notAName) {
      return Optional.empty();
    }
  }

  /**
   * Creates the failure of an actor from the report of a failed job.
   *
   * @return empty unless the report is the name of an actor, a colon, and a printed exception
   */
  public static Optional<RankFailure> ofReport(String report, Instant at) {
    return ofError(report)
        .flatMap(
            named ->
                named
                    .actor()
                    .map(
                        actor ->
                            ofActor(actor, StackTrace.of(named.errorText(), report), at, "", 0)));
  }

  /** Returns {@code 10.0.0.1:25521} for {@code akka://mesh@10.0.0.1:25521}. */
  static String address(String node) {
    return node.substring(node.indexOf('@') + 1);
  }

  /** Returns the address of the host, such as {@code 10.0.0.1:25521}, if its loss is the cause. */
  public Optional<String> lostHost() {
    return health.lostHost().map(RankFailure::address);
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

  private String how() {
    if (actor.isPresent()) {
      return "failed";
    }
    return health instanceof ProcHealth.Exited exited
        ? exited.exit().outcome().toString()
        : health.toString();
  }

  /**
   * Returns a key that is the same for identical failures on different ranks. It omits numbers and
   * addresses in messages and, for errors about a peer, the stack frame. All ranks of a lost host
   * have one key.
   */
  public String kind() {
    if (lostHost().isPresent()) {
      return how();
    }
    String how =
        exitCode()
            .filter(code -> isAboutToExit())
            .map(code -> new ProcExit.Outcome.Exited(code).toString())
            .orElseGet(this::how);
    return exitCode().map(String::valueOf).orElse("")
        + VARIABLE.matcher(how + ": " + evidence()).replaceAll("#")
        + thrown.flatMap(StackTrace::frame).filter(frame -> !isAboutPeer()).orElse("");
  }

  /** Returns whether the rank only does not respond, and may return. */
  public boolean isUnreachable() {
    return health instanceof ProcHealth.Unreachable;
  }

  /** Returns whether a program was stopped after it had printed its exception. */
  public boolean isAboutToExit() {
    return health instanceof ProcHealth.Exited exited
        && exited.exit().outcome() instanceof ProcExit.Outcome.Failing;
  }

  /** Returns whether the error is about another process, such as a broken connection. */
  public boolean isAboutPeer() {
    return PEER.matcher(errorText()).find();
  }

  /**
   * Returns the text that describes the error: the exception, or else the last output. Empty for a
   * process that was killed, because its output does not explain its exit.
   */
  public String errorText() {
    if (health instanceof ProcHealth.Exited exited
        && (exited.exit().outcome() instanceof ProcExit.Outcome.OutOfMemory
            || exited.exit().outcome() instanceof ProcExit.Outcome.Signaled signaled
                && signaled.signal() == SIGKILL)) {
      return "";
    }
    return thrown.map(StackTrace::error).orElseGet(() -> String.join("\n", output()));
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
    return thrown
        .map(StackTrace::error)
        .orElse(output.isEmpty() ? "" : output.get(output.size() - 1));
  }

  /** Returns text such as {@code train[3] was killed by signal 9}. */
  @Override
  public String toString() {
    return actor.map(failed -> "actor " + failed).orElse("proc " + proc) + " " + cause();
  }
}
