package io.rankmesh.cli.node;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.internal.launch.MeshProgram;
import io.rankmesh.internal.launch.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that run a node until the mesh stops it. */
abstract class NodeCommand implements Callable<Integer> {
  private static final String JVM_OPTIONS = "mesh.host.jvm.options";

  @Mixin private NodeOptions options;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port to listen on, or 0 for a free port. Default: 25520 for `mesh system`, 0 for"
              + " `mesh host`.",
      converter = Arguments.Port.class)
  private Optional<Integer> port = Optional.empty();

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description =
          "Format of all that the node prints, including the output of its procs: text (default) or json.")
  private LogSettings.Format logFormat = LogSettings.Format.text;

  /**
   * Runs the node, and returns the exit code.
   *
   * @param settings settings from the options of the command
   */
  final int run(String name, NodeConfig node, Config settings, Map<String, Object> defaults) {

    if (logFormat == LogSettings.Format.json) {
      System.setProperty(LogSettings.FORMAT, logFormat.name()); // before the first log event
      JsonLines.install();
    }
    Config all =
        port.map(ConfigValueFactory::fromAnyRef)
            .map(value -> settings.withValue(NodeOptions.PORT, value))
            .orElse(settings);
    try {
      Config config = withLogFormat(complete(options.load(node, all, defaults)));
      return MeshProgram.run(name, config, this::onStarted);
    } catch (IllegalStateException e) {
      throw new IllegalStateException(e.getMessage() + "; see --bind and --port", e);
    }
  }

  /** Propagates the log format to JVM procs. */
  private Config withLogFormat(Config config) {
    if (logFormat == LogSettings.Format.text) {
      return config;
    }
    List<String> jvmOptions = new ArrayList<>(config.getStringList(JVM_OPTIONS));
    jvmOptions.add("-D" + LogSettings.FORMAT + "=" + logFormat);
    return config.withValue(JVM_OPTIONS, ConfigValueFactory.fromIterable(jvmOptions));
  }

  /** Starts additional parts of the node. */
  void onStarted(ActorSystem<?> system) {}

  /** Returns the configuration with the defaults that depend on other settings. */
  Config complete(Config config) {
    return config;
  }
}
