package io.rankmesh.internal.subprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.subprocess.environment.JvmCommand;
import io.rankmesh.internal.subprocess.pipes.OutputForwarder;
import io.rankmesh.internal.subprocess.pipes.OutputSink;
import io.rankmesh.internal.subprocess.pipes.ProcessOutput;
import io.rankmesh.internal.subprocess.pipes.SpoolDirectory;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Starts children for a test, keeps their output, and leaves none running. */
public final class Children implements AutoCloseable {
  private static final int STDERR_LINES = 50;
  public static final ProcId PROC = ProcId.parse("train[3]");

  private final BlockingQueue<String> stdout = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> stderr = new LinkedBlockingQueue<>();
  private final List<ChildProcess> started = new ArrayList<>();
  private final ProcLauncher keeping = patient();
  private final OutputForwarder echo = new OutputForwarder(this::keep, Waiting.LIMIT);
  private final Set<ProcLauncher> launchers = new HashSet<>();

  public ChildProcess sh(String script) throws IOException {
    return launch(Map.of(), "sh", "-c", script);
  }

  ChildProcess sh(LeasePeriod period, String script) throws IOException {
    List<String> command = List.of("sh", "-c", script);
    ChildProcess child =
        keeping.launch(
            PROC, command, Map.of(), Optional.empty(), output(echo), Optional.of(period));
    started.add(child);
    return child;
  }

  public ChildProcess launch(Map<String, String> environment, String... command)
      throws IOException {
    return launch(keeping, echo, environment, command);
  }

  ChildProcess launch(ProcLauncher launcher, String script) throws IOException {
    return launch(launcher, echo, Map.of(), "sh", "-c", script);
  }

  ChildProcess launch(OutputSink sink, String script) throws IOException {
    return launch(keeping, new OutputForwarder(sink, Waiting.LIMIT), Map.of(), "sh", "-c", script);
  }

  /** Returns a launcher that waits for all output, even if the sink is slow. */
  static ProcLauncher patient() {
    return new ProcLauncher(Waiting.LIMIT, STDERR_LINES);
  }

  /** Returns an output whose lines this JVM prints. */
  static ProcessOutput printed() {
    return output(
        new OutputForwarder((proc, stream, text) -> System.out.println(text), Waiting.LIMIT));
  }

  private static ProcessOutput output(OutputForwarder lines) {
    SpoolDirectory spools = new SpoolDirectory(Path.of("target"), 1, () -> {});
    return new ProcessOutput(
        PROC, spools.newSpool(false), Optional.of(lines), Optional.empty(), Duration.ZERO);
  }

  /** Returns the next line that a child has printed to stdout. */
  public String nextLine() {
    return Waiting.present("line of a child", () -> Optional.ofNullable(stdout.poll()));
  }

  public List<String> stdout() {
    return List.copyOf(stdout);
  }

  List<String> stderr() {
    return List.copyOf(stderr);
  }

  /** Returns the command of a small JVM with the class path of the tests. */
  static List<String> jvm(Class<?> main) {
    return new JvmCommand(
            Path.of(System.getProperty("java.home")),
            System.getProperty("java.class.path"),
            main.getName(),
            List.of("-Xshare:auto", "-XX:TieredStopAtLevel=1", "-Xmx64m"),
            Optional.empty())
        .command(List.of());
  }

  /** Kills only this process, as the operating system does. Its descendants keep running. */
  static void killAlone(ChildProcess child) {
    ProcessHandle.of(child.pid()).orElseThrow().destroyForcibly();
  }

  /** Returns the process whose ID is the next line that a child prints. */
  ProcessHandle nextProcess() {
    return ProcessHandle.of(Long.parseLong(nextLine())).orElseThrow();
  }

  /** Waits for the end of a child. Returns its exit without the time. */
  public static ProcExit exitOf(ChildProcess child) {
    return Waiting.get("end of " + child, child.exit()).untimed();
  }

  @Override
  public void close() {
    started.forEach(ChildProcess::kill);
    started.forEach(Children::exitOf);
    launchers.forEach(ProcLauncher::close);
  }

  private ChildProcess launch(
      ProcLauncher launcher,
      OutputForwarder lines,
      Map<String, String> environment,
      String... command)
      throws IOException {
    launchers.add(launcher);
    ChildProcess child =
        launcher.launch(
            PROC, List.of(command), environment, Optional.empty(), output(lines), Optional.empty());
    started.add(child);
    return child;
  }

  private void keep(ProcId proc, Stream stream, String text) {
    assertThat(proc).isEqualTo(PROC);
    (stream == Stream.STDOUT ? stdout : stderr).add(text);
  }
}
