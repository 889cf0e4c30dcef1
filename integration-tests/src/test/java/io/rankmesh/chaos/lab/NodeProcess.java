package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.workload.PlantedFault;
import io.rankmesh.internal.launch.MeshProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One process of a machine's node. */
final class NodeProcess {
  private final Process process;
  private final Path output;

  private NodeProcess(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /** Starts the process, which writes its output to this file and ends with this JVM. */
  static NodeProcess start(List<String> command, Map<String, String> environment, Path output) {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    try {
      return new NodeProcess(builder.start(), output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the environment variables for the nodes of a run. */
  static Map<String, String> environment(Path run, PlantedFault plant) {
    return Map.of(
        FactLog.DIRECTORY, run.toString(),
        PlantedFault.VARIABLE, plant.name(),
        MeshProgram.EXIT_WITH_PARENT, "yes");
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Returns whether the node is a member of the cluster. */
  boolean isUp() {
    return isAlive() && said().contains(" is up at ");
  }

  /** Returns the exit code and the last output. */
  String end() {
    String[] lines = said().strip().split("\n");
    return "exit code " + process.exitValue() + ", last output: " + lines[lines.length - 1];
  }

  private String said() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void kill() {
    process.destroyForcibly();
  }
}
