package io.rankmesh.cli.node;

import io.rankmesh.TlsKeys;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mesh tls}: keys for encrypted connections between the nodes of a mesh. */
@Command(
    name = "tls",
    description = "Manages the keys for mutual TLS.",
    subcommands = TlsCommand.NewKeys.class)
public final class TlsCommand {
  private TlsCommand() {}

  /** {@code mesh tls new}. */
  @Command(
      name = "new",
      description = {
        "Creates a separate set of keys, for use with --tls.",
        "Existing keys in DIR are kept."
      })
  static final class NewKeys implements Runnable {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "Directory for the keys.")
    private Path directory;

    @Override
    public void run() {
      Path keys = TlsKeys.create(directory).directory();
      spec.commandLine()
          .getOut()
          .println(
              "the keys are in "
                  + keys
                  + "; copy the directory to each machine, and pass it to --tls");
    }
  }
}
