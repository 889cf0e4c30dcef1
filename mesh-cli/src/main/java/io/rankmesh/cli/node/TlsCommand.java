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
    description = "Creates keys for encrypted connections.",
    subcommands = TlsCommand.NewKeys.class)
public final class TlsCommand {
  private TlsCommand() {}

  /** {@code mesh tls new}. */
  @Command(
      name = "new",
      description = {
        "Creates keys for a mesh that does not use the user's default keys.",
        "Keeps the keys that DIR already has."
      })
  static final class NewKeys implements Runnable {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "The directory for the keys.")
    private Path directory;

    @Override
    public void run() {
      Path keys = TlsKeys.create(directory).directory();
      spec.commandLine()
          .getOut()
          .println("the keys are in " + keys + "; copy it to each machine, and use it with --tls");
    }
  }
}
