package io.rankmesh.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.view.Words;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Writes the output of ranks, and the command's own messages between its lines. Each stream of a
 * rank goes to the same stream of the command, or to a file.
 *
 * <p>{@link #accept} and {@link #close} block while the reader is behind. Messages don't wait for
 * it. Thread-safe.
 */
public final class OutputPrinter implements Consumer<RankOutput>, AutoCloseable {
  private static final Duration TERMINAL_TICK = Duration.ofMillis(100);
  private static final Duration MAX_REPORT_DELAY = Duration.ofSeconds(2);

  private final String command;
  private final Console stdout;
  private final Console stderr;
  private final boolean hasPrefixes;
  private final Map<Console, Destination> consoles = new LinkedHashMap<>();
  private final Optional<Destination> files;
  private final OrderedMessages reports = new OrderedMessages(this::printReport, MAX_REPORT_DELAY);
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final Set<ProcId> incomplete = ConcurrentHashMap.newKeySet();
  private volatile boolean hasWriteError;
  private volatile boolean isClosedByReader;
  private volatile boolean hostsShareStreams;
  private volatile boolean isClosed;

  // Guarded by this.
  private final Map<ProcId, Set<Source>> openSources = new LinkedHashMap<>();
  private final Set<WorldId> worldsInHosts = new HashSet<>();

  /**
   * @param command the name in front of the command's own messages
   * @param stderr the same as {@code stdout} if both lead to the same place
   * @param directory where the output of ranks goes instead
   */
  OutputPrinter(
      String command,
      Console stdout,
      Console stderr,
      boolean hasPrefixes,
      Optional<Path> directory) {
    this.command = command;
    this.stdout = stdout;
    this.stderr = stderr;
    this.hasPrefixes = hasPrefixes;
    consoles.computeIfAbsent(stdout, this::destination);
    consoles.computeIfAbsent(stderr, this::destination);
    files = directory.map(this::destination);
  }

  /**
   * Returns a printer for the standard streams, which the caller must close.
   *
   * @param command the name in front of the command's own messages
   */
  public static OutputPrinter open(String command, boolean hasPrefixes) {
    return open(command, hasPrefixes, Optional.empty());
  }

  static OutputPrinter open(String command, boolean hasPrefixes, Optional<Path> directory) {
    Console stdout = Console.of(StandardStream.STDOUT);
    Console stderr = StandardStream.areMerged() ? stdout : Console.of(StandardStream.STDERR);
    return new OutputPrinter(command, stdout, stderr, hasPrefixes, directory);
  }

  private Destination destination(Console console) {
    Destination destination = new Destination(console.lines(hasPrefixes));
    destination.whenFailed().thenAccept(error -> onFailure(console, error));
    if (console.kind() == Console.Kind.TERMINAL) {
      destination.tickEvery(TERMINAL_TICK);
    }
    return destination;
  }

  private Destination destination(Path directory) {
    Destination destination = new Destination(new RankFiles(directory, reports::add));
    destination.whenFailed().thenAccept(error -> onFailure(directory.toString(), error));
    return destination;
  }

  /**
   * Declares, before any output, that there is only one rank. Its bytes then pass through without
   * waiting for the ends of lines, unless prefixed lines share a terminal or another destination.
   */
  public void expectOneRank() {
    consoles.forEach((console, destination) -> {
      boolean isShared = stdout.equals(stderr) || console.kind() == Console.Kind.TERMINAL;
      if (!hasPrefixes || !isShared) {
        destination.use(new SingleRank(console.writer(), hasPrefixes));
      }
    });
  }

  /** Declares that the hosts are in this JVM, so the user sees what LOCAL procs print. */
  public void hostsShareStreams() {
    hostsShareStreams = true;
  }

  /** Writes output. Discards it if its destination has failed, or if the printer is closed. */
  @Override
  public synchronized void accept(RankOutput output) {
    if (isClosed) {
      return;
    }
    switch (output) {
      case RankOutput.Bytes bytes ->
          onBytes(new Source(bytes.proc(), bytes.incarnation(), bytes.stream()), bytes.bytes());
      case RankOutput.End end -> onEnd(new Source(end.proc(), end.incarnation(), end.stream()));
      case RankOutput.Lost lost -> onLost(lost);
      case RankOutput.InHost inHost -> onInHost(inHost);
    }
  }

  private void onBytes(Source source, byte[] bytes) {
    openSourcesOf(source).add(source);
    write(source, layout -> layout.add(source, bytes));
  }

  private void onEnd(Source source) {
    write(source, layout -> layout.end(source));
    Set<Source> open = openSourcesOf(source);
    open.remove(source);
    if (open.isEmpty()) {
      openSources.remove(source.proc());
      reports.onEnded(source.proc());
    }
  }

  /**
   * Returns a rank's output streams that have not ended. For a new incarnation, first adds its
   * stdout and stderr, and records its start.
   */
  private Set<Source> openSourcesOf(Source source) {
    Set<Source> open = openSources.computeIfAbsent(source.proc(), first -> new LinkedHashSet<>());
    if (open.stream().noneMatch(known -> known.incarnation() == source.incarnation())) {
      for (Stream stream : Stream.values()) {
        open.add(new Source(source.proc(), source.incarnation(), stream));
      }
      reports.onStarted(source.proc());
    }
    return open;
  }

  private void onLost(RankOutput.Lost lost) {
    incomplete.add(lost.proc());
    endSourcesOf(lost.proc());
    report("warning: the output of " + lost.proc() + " is incomplete: " + lost.why());
  }

  private void endSourcesOf(ProcId proc) {
    List.copyOf(openSources.getOrDefault(proc, Set.of())).forEach(this::onEnd);
  }

  private void onInHost(RankOutput.InHost inHost) {
    WorldId world = inHost.proc().world();
    if (!hostsShareStreams && worldsInHosts.add(world)) {
      report(
          "the ranks of %s are LOCAL procs, so their output stays with their hosts, such as %s"
              .formatted(world, inHost.node()));
    }
  }

  private void write(Source source, Destination.Write write) {
    Console console = source.stream() == Stream.STDOUT ? stdout : stderr;
    files.orElse(to(console)).submit(write).join();
  }

  /**
   * Prints a message on stderr, after the name of the command. After {@link #close}, it waits until
   * the message has been written.
   */
  public void report(String message) {
    reports.add(message);
    if (isClosed) {
      awaitReports();
    }
  }

  /**
   * Like {@link #report}, but first waits briefly for the last output of a rank that has exited.
   * Later messages wait with it.
   */
  public void reportAfter(ProcId proc, String message) {
    reports.addAfter(proc, message);
    if (isClosed) {
      awaitReports();
    }
  }

  private void awaitReports() {
    reports.flush();
    to(stderr).submit(Layout::flush).join();
  }

  private Destination to(Console console) {
    return requireNonNull(consoles.get(console));
  }

  private void printReport(String message) {
    byte[] line = (command + ": " + Words.printable(message) + "\n").getBytes(UTF_8);
    Destination destination = to(stderr);
    destination.submit(Layout::flush);
    destination.submit(layout -> writeReport(line));
  }

  private void writeReport(byte[] line) {
    try {
      stderr.writer().endLine();
      stderr.writer().write(line);
      stderr.writer().flush();
    } catch (IOException e) {
      // Ignore the error: stderr itself has failed, and this line was not a rank's output.
    }
  }

  private void onFailure(Console console, IOException error) {
    if (console.kind() == Console.Kind.PIPE
        && !(error instanceof UnfinishedLine.OverflowException)) {
      isClosedByReader = true;
      failure.complete(console.name() + " was closed by its reader");
    } else {
      onFailure(console.name(), error);
    }
  }

  private void onFailure(String destination, IOException error) {
    String reason = "can't write the output to " + destination + ": " + FileErrors.reason(error);
    hasWriteError = true;
    reports.add(reason);
    failure.complete(reason);
  }

  /**
   * Completes with the reason when output can't be written. The reason has been printed, unless it
   * is a closed pipe. Dependent actions must not block.
   */
  public CompletableFuture<String> whenFailed() {
    return failure.copy();
  }

  /** Returns whether the reader of a pipe has closed it, as {@code head} does. */
  public boolean isClosedByReader() {
    return isClosedByReader;
  }

  /** Returns whether a write has failed, other than to a closed pipe. That has been reported. */
  public boolean hasWriteError() {
    return hasWriteError;
  }

  /** Returns the ranks whose output has not arrived completely. That has been reported. */
  public Set<ProcId> incompleteRanks() {
    return Set.copyOf(incomplete);
  }

  /** Writes unfinished lines and waiting messages, and returns when all has been written. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    List.copyOf(openSources.keySet()).forEach(this::endSourcesOf);
    files.ifPresent(Destination::close);
    to(stdout).close();
    reports.flush();
    to(stderr).close();
    isClosed = true;
    awaitReports();
  }
}
