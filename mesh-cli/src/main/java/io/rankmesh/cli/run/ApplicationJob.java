package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import io.rankmesh.Mesh;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.cli.application.Application;
import io.rankmesh.cli.application.ClassPath;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.internal.os.Exits;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.internal.shell.UserEnvironment;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Java application. Its main class, the driver, runs in a JVM of its own, with the standard
 * streams of this process. It has a session of its own, so that a signal to the process group of
 * the command, such as Ctrl-C, reaches it only once.
 */
final class ApplicationJob implements Workload {
  /**
   * A JVM option that allocates the driver's large arrays in the old generation. The serial
   * collector would otherwise copy a job's large results while more are arriving.
   */
  private static final String PRETENURE_LARGE_ARRAYS = "-XX:PretenureSizeThreshold=16m";

  private final Application application;
  private final List<String> driverOptions;
  private final List<String> arguments;
  private final Map<String, String> settings;
  private final Map<String, String> variables = new HashMap<>(UserEnvironment.forJvms());
  private final Optional<DebugSession> debug;
  private final Messages messages;
  private Optional<Path> optionsFile = Optional.empty();
  private volatile Optional<Process> driver = Optional.empty();
  private volatile boolean isTerminated;

  /**
   * @param settings system properties of the driver
   * @param variables additional environment variables of the driver
   */
  ApplicationJob(
      Application application,
      List<String> driverOptions,
      List<String> arguments,
      Map<String, String> settings,
      Map<String, String> variables,
      Optional<DebugSession> debug,
      Messages messages) {
    this.application = application;
    this.driverOptions = driverOptions;
    this.arguments = arguments;
    this.settings = settings;
    this.variables.putAll(variables);
    this.debug = debug;
    this.messages = messages;
  }

  @Override
  public void launch(Config client) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add(PRETENURE_LARGE_ARRAYS);
    command.addAll(jvmOptions());
    debug.ifPresent(session -> command.addAll(session.driverOptions()));
    command.add("@" + writeOptions(client));
    command.addAll(driverOptions); // the last of two values wins
    command.add(application.mainClass());
    command.addAll(arguments);
    driver =
        Optional.of(ShellCommand.builder(command, variables, Optional.empty()).inheritIO().start());
    debug.ifPresent(session -> session.onDriverStarted(messages));
  }

  /** Returns the options of this JVM's command line, such as its class data archive. */
  private static List<String> jvmOptions() {
    List<String> options =
        new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    for (String variable : UserEnvironment.JVM_OPTIONS) { // the driver inherits these
      Stream.of(System.getenv().getOrDefault(variable, "").split("\\s+")).forEach(options::remove);
    }
    options.removeIf(option -> option.startsWith("-Xss")); // main methods expect the usual stack
    return options;
  }

  /** Writes an argument file, because a class path can be too long for a command line. */
  private Path writeOptions(Config client) throws IOException {
    List<String> options = new ArrayList<>();
    properties(client).forEach((name, value) -> options.add("-D" + name + "=" + value));
    options.add("-cp");
    options.add(ClassPath.with(application.classPath()));
    optionsFile = Optional.of(TemporaryFiles.newFile("rankmesh-", ".args")); // private to the user
    return Files.write(
        optionsFile.get(),
        options.stream().map(ApplicationJob::quoted).toList(),
        Charset.forName(System.getProperty("sun.jnu.encoding")));
  }

  private static String quoted(String option) {
    return '"' + option.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }

  /** Returns the properties with which {@code Mesh.connect()} attaches to the mesh. */
  private Map<String, String> properties(Config client) {
    Map<String, String> properties = new TreeMap<>(settings);
    List<String> seeds = client.getStringList(NodeOptions.SEEDS);
    for (int i = 0; i < seeds.size(); i++) {
      properties.put(NodeOptions.SEEDS + "." + i, seeds.get(i));
    }
    for (String setting :
        List.of(
            NodeOptions.HOSTNAME,
            NodeOptions.DISCOVERY,
            TlsOptions.SETTING,
            "mesh.tolerated-silence")) {
      if (client.hasPath(setting)) {
        properties.put(setting, client.getString(setting));
      }
    }
    properties.put(NodeOptions.PORT, "0");
    properties.put("mesh.client.attach-timeout", "1m"); // the mesh may still be starting
    properties.put("mesh.program.parent", Long.toString(ProcessHandle.current().pid()));
    return properties;
  }

  @Override
  public CompletableFuture<Integer> start(Mesh mesh) {
    return Exits.of(driver.orElseThrow()).thenApply(this::exitCode);
  }

  @Override
  public void onOutput(Mesh mesh, RankOutput output) {
    debug.ifPresent(session -> session.onOutput(mesh, output, messages));
  }

  /**
   * Returns the driver's exit code. As a shell does, tells the user if an unexpected signal has
   * killed the driver.
   */
  private int exitCode(int code) {
    Outcome outcome = Outcome.of(code);
    if (outcome instanceof Outcome.Signaled && !(isTerminated && StopRequest.explains(outcome))) {
      messages.say(application.mainClass() + " " + outcome);
    }
    return code;
  }

  @Override
  public boolean hasStarted() {
    return driver.isPresent();
  }

  /**
   * Sends SIGTERM to the driver. Its worlds keep running until it has exited, so that it can take a
   * checkpoint.
   */
  @Override
  public void terminate(@Nullable Mesh mesh) {
    isTerminated = true;
    driver.ifPresent(Process::destroy);
  }

  /** Returns false, because the driver decides whether the loss of a host is a failure. */
  @Override
  public boolean needsOutputOf(ProcId rank) {
    return false;
  }

  @Override
  public Optional<Process> driver() {
    return driver;
  }

  @Override
  public void close() {
    driver.ifPresent(process -> Exits.await(process.destroyForcibly()));
    optionsFile.ifPresent(file -> file.toFile().delete());
    debug.ifPresent(session -> session.onEnd(messages));
  }
}
