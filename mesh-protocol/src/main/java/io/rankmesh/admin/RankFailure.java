package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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

  /** Creates the failure of a proc. Its exit report may provide the time and the exception. */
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

  /** Creates the failure of an actor. */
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

  /** Returns the {@link #cause} without the exception. */
  public String how() {
    if (actor.isPresent()) {
      return "failed";
    }
    return health instanceof ProcHealth.Exited exited
        ? exited.exit().outcome()
            + (exited.exit().outcome() instanceof Outcome.NeverJoined && !node.isEmpty()
                ? " (host " + address(node) + ")"
                : "")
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
   */
  public static String withoutNumbers(String text) {
    return VARIABLE.matcher(text).replaceAll("#");
  }

  /** Returns whether the rank is merely unreachable, and so may respond again. */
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
    return thrown
        .map(StackTrace::error)
        .orElse(output.isEmpty() ? "" : output.get(output.size() - 1));
  }

  /** Returns text such as {@code train[3] was killed by signal 9}. */
  @Override
  public String toString() {
    return actor.map(failed -> "actor " + failed).orElse("proc " + proc) + " " + cause();
  }

  /**
   * Where the error of a rank comes from. It is determined once, when the failure is recorded, from
   * the type of the exception or the exact message of a known library. The words that a program
   * chooses for its own errors have no effect.
   */
  public enum ErrorOrigin {
    /**
     * Another process has gone or does not reply, or the work was cancelled, so the error may be a
     * consequence.
     */
    PEER,
    /**
     * The rank was killed, or has a defect that no other rank can cause, such as a missing module.
     */
    OWN,
    /** Any other error. */
    UNKNOWN;

    private static final int SIGKILL = 9;

    /** The exit codes with which a shell reports that it could not start a command. */
    private static final List<Integer> NOT_STARTED = List.of(126, 127);

    private static final Pattern OWN_ERROR =
        exceptions(
            "java.lang.(ClassNotFoundException|NoClassDefFoundError|NoSuchMethodError)",
            "java.lang.(UnsupportedClassVersion|Linkage|ExceptionInInitializer|OutOfMemory)Error",
            "(Memory|Import|ModuleNotFound|Syntax|Indentation)Error",
            "torch(.cuda)?.OutOfMemoryError");

    private static final Pattern PEER_ERROR =
        exceptions(
            "java.net.(Socket|Connect|NoRouteToHost|SocketTimeout)Exception",
            "java.nio.channels.ClosedChannelException",
            "java.io.IOException: (Broken pipe|Connection reset by peer)",
            "java.util.concurrent.TimeoutException: Ask timed out",
            "java.(lang.Interrupted|util.concurrent.Cancellation)Exception",
            "io.rankmesh.(MeshException|MeshFailure)",
            "io.rankmesh.(actor.Undeliverable|compute.Rank)Exception",
            "io.grpc.StatusRuntimeException: (UNAVAILABLE|DEADLINE_EXCEEDED)",
            "(Connection(Reset|Refused|Aborted)?|BrokenPipe)Error",
            "http.client.RemoteDisconnected",
            "torch.distributed.Dist(Backend|Network|Store)Error",
            "RuntimeError: (NCCL communicator was aborted|Timed out waiting \\d+ms for (recv|send))",
            "mpi4py.MPI.Exception: MPI_ERR_PROC_FAILED");

    /**
     * Matches errors of Gloo's transport and of the NCCL watchdog. These libraries may also abort
     * the process without a Python exception.
     */
    private static final Pattern PEER_IN_COLLECTIVE =
        Pattern.compile(
            "gloo/transport/\\w+/\\w+\\.cc:\\d+]|ncclRemoteError: "
                + "|Watchdog caught collective operation timeout: ");

    /** Matches a connection error in the last line of a program that exits after {@code perror}. */
    private static final Pattern PEER_ERRNO =
        Pattern.compile(
            "(?!\\S*(Error|Exception): )(.*: )?(Connection reset by peer|Connection refused|Broken pipe)");

    /**
     * Returns a pattern that matches if an error or its cause starts with one of the signatures. A
     * signature is a regular expression in which a dot is literal.
     */
    private static Pattern exceptions(String... signatures) {
      return Pattern.compile(
          "(^|, caused by )(java\\.(util\\.concurrent\\.(Completion|Execution)|io\\.UncheckedIO)Exception: )*+("
              + String.join("|", signatures).replace(".", "\\.")
              + ")\\b");
    }

    static ErrorOrigin of(StackTrace thrown) {
      return ofLine(thrown.error());
    }

    /**
     * Classifies the failure of a process by its exit status and its output.
     *
     * @param thrown the last exception in the output of the process
     */
    static ErrorOrigin of(ProcExit exit, Optional<StackTrace> thrown) {
      Outcome outcome = exit.outcome();
      boolean hasEndedItself =
          outcome instanceof Outcome.Failing
              || (outcome instanceof Outcome.Exited exited && !NOT_STARTED.contains(exited.code()))
              || (outcome instanceof Outcome.Signaled signaled && signaled.signal() != SIGKILL);
      if (!hasEndedItself) {
        return OWN;
      }
      return thrown.map(ErrorOrigin::of).orElseGet(() -> ofOutput(exit.stderrTail()));
    }

    private static ErrorOrigin ofOutput(List<String> lines) {
      String last = lines.isEmpty() ? "" : lines.get(lines.size() - 1);
      return PEER_ERRNO.matcher(last).matches()
              || lines.stream().anyMatch(line -> PEER_IN_COLLECTIVE.matcher(line).find())
          ? PEER
          : ofLine(last);
    }

    private static ErrorOrigin ofLine(String error) {
      if (OWN_ERROR.matcher(error).find()) {
        return OWN;
      }
      return PEER_ERROR.matcher(error).find() || PEER_IN_COLLECTIVE.matcher(error).find()
          ? PEER
          : UNKNOWN;
    }
  }

  /**
   * Ranks that failed in the same way.
   *
   * @param first the earliest failure
   * @param ranks the failed ranks
   * @param last time of the latest failure
   */
  public record FailureGroup(RankFailure first, RankSet ranks, Instant last) {
    /** Groups identical failures. The order of the failures has no effect. */
    public static List<FailureGroup> of(Collection<RankFailure> failures) {
      Map<String, List<RankFailure>> byKind =
          failures.stream()
              .collect(
                  Collectors.groupingBy(
                      RankFailure::kind, LinkedHashMap::new, Collectors.toList()));
      return byKind.values().stream().map(FailureGroup::ofEqual).toList();
    }

    private static FailureGroup ofEqual(List<RankFailure> failures) {
      Comparator<RankFailure> byTime =
          Comparator.comparing(RankFailure::at).thenComparing(RankFailure::proc);
      return new FailureGroup(
          failures.stream().min(byTime).orElseThrow(),
          RankSet.of(failures.stream().mapToInt(RankFailure::rank)),
          failures.stream().max(byTime).orElseThrow().at());
    }

    /**
     * Returns text to follow the first failure, such as {@code , and 2 more ranks (0, 5)}; empty if
     * no other rank has failed in this way.
     */
    public String others() {
      return others(RankSet.of(ranks.stream().filter(rank -> rank != first.rank())));
    }

    /** Returns the text of {@link #others()} for the given ranks. */
    public static String others(RankSet others) {
      int more = others.size();
      return more < 1
          ? ""
          : ", and %s more %s (%s)".formatted(more, more == 1 ? "rank" : "ranks", others);
    }

    /**
     * Returns what happened to the first rank or, if the ranks were lost with their host, text such
     * as {@code host 10.0.0.2:25521 was lost with ranks 8-15}.
     */
    public String cause() {
      if (first.lostHost().isEmpty()) {
        return first.cause();
      }
      String how =
          first.isUnreachable()
              ? "is unreachable"
              : first.health() instanceof ProcHealth.Expired ? "was lost" : "was shut down";
      return "host %s %s with %s %s"
          .formatted(first.lostHost().get(), how, ranks.size() == 1 ? "rank" : "ranks", ranks);
    }

    /** Returns text such as {@code proc train[3] exited with code 1, and 2 more ranks (0, 5)}. */
    @Override
    public String toString() {
      return first.lostHost().isPresent() ? cause() : first + others();
    }
  }
}
