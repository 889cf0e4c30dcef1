package io.rankmesh.cli.run;

import io.rankmesh.cli.application.Examples;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.cli.world.WorldCreateCommand;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh demo}: {@code mesh run} of the word count. */
@Command(
    name = "demo",
    description = {
      "Counts the words of text files on a mesh of JVMs on this machine.",
      "Starts the mesh, counts the words of all text files under PATH, and stops the mesh.",
      "Words are counted as `wc -w` does in the C locale.",
      "Skips symbolic links, .git directories, and files with a NUL in their first 8,192 bytes."
    })
public final class DemoCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      defaultValue = "${mesh.home:-.}",
      description = "File or directory whose words are counted. Default: this repository.")
  private Path path;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of hosts to start, 1 to 64. Default: ${DEFAULT-VALUE}.",
      converter = Arguments.ProcessCount.class)
  private int hosts;

  @Option(
      names = "--slots",
      paramLabel = "N",
      defaultValue = "2",
      description = "Number of procs on each host, 1 to 64. Default: ${DEFAULT-VALUE}.",
      converter = Arguments.ProcessCount.class)
  private int slots;

  @Option(
      names = "--procs",
      paramLabel = "local|jvm",
      defaultValue = "jvm",
      description = "Run each proc in its own JVM, or inside the JVM of its host. Default: jvm.")
  private WorldCreateCommand.Procs procs;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "0",
      description = "Port of the control plane. Default: a free port.",
      converter = Arguments.Port.class)
  private int port;

  @ArgGroup private TlsOptions tls = new TlsOptions();

  @Option(names = "--json", description = "Print the result as JSON to stdout.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(existing(path).toString(), "--shape=host=" + hosts + ",slot=" + slots));
    if (procs == WorldCreateCommand.Procs.local) {
      arguments.add("--local");
    }
    if (json) {
      arguments.add("--json");
    }
    tls.warnIfInsecure();
    return new ProgramRun("mesh demo", Examples.wordCount(), arguments)
        .onNewMesh(hosts, port == 0 ? MeshProcesses.freePort() : port, port == 0, tls);
  }

  private static Path existing(Path path) throws IOException {
    try {
      return path.toRealPath();
    } catch (NoSuchFileException e) {
      throw new IOException(path + ": no such file or directory", e);
    }
  }
}
