package io.rankmesh.cli.run;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.cli.application.Examples;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.cli.output.OutputOptions;
import io.rankmesh.cli.output.OutputPrinter;
import io.rankmesh.cli.world.WorldCreateCommand;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh demo}: {@code mesh run} of the word count. */
@Command(
    name = "demo",
    description = {
      "Runs the word count example on a new mesh on this machine.",
      "Counts the words in the file PATH, or in all .md and .txt files under it. Skips symbolic"
          + " links, files that are not in UTF-8, and directories named .git or target."
    })
public final class DemoCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      defaultValue = ".",
      description = "File or directory to count. Default: the current directory.")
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
      description = "Number of procs per host, 1 to 64. Default: ${DEFAULT-VALUE}.",
      converter = Arguments.ProcessCount.class)
  private int slots;

  @Option(
      names = "--procs",
      paramLabel = "local|shared|jvm",
      defaultValue = "shared",
      description =
          "Run the procs inside their host's JVM (local), in one more JVM on each host (shared), or each in its own (jvm). Default: shared.")
  private WorldCreateCommand.Procs procs;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "0",
      description = "Port of the control plane. Default: a free port.",
      converter = Arguments.Port.class)
  private int port;

  @ArgGroup private TlsOptions tls = new TlsOptions();
  @Mixin private OutputOptions output;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(existing(path).toString(), "--shape=host=" + hosts + ",slot=" + slots));
    arguments.add("--procs=" + procs);
    if (json) {
      arguments.add("--json");
    }
    tls.check();
    tls.warnIfInsecure();
    JobWorlds worlds =
        JobWorlds.withNewId(RunCommand.client(ConfigFactory.empty()).duration("grace-period"));
    OutputPrinter printer = output.open();
    printer.hostsShareStreams();
    Driver driver =
        new Driver(
            "mesh demo", Examples.wordCount(), arguments, Optional.empty(), Messages.of(printer));
    Supplier<RunMesh> mesh =
        () ->
            new OwnMesh(
                Optional.of(hosts), port, worlds.driverSettings(), tls, worlds, printer::report);
    driver.runWith(() -> new Run(driver, worlds, printer).execute(mesh, Optional.empty()));
    return ExitCode.OK;
  }

  private static Path existing(Path path) throws IOException {
    try {
      return path.toRealPath();
    } catch (NoSuchFileException e) {
      throw new IOException(path + ": no such file or directory", e);
    }
  }
}
