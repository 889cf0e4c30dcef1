package io.rankmesh.cli.node;

import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.topology.WorldId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mesh backup}. */
@Command(
    name = "backup",
    description = {
      "Saves the worlds of a running mesh into a file, for `mesh restore`.",
      "No node stops. The file includes shipped code and environment variables, so only you can"
          + " read it. It has no checkpoints, output or keys."
    })
public final class BackupCommand extends MeshCommand {
  @Parameters(paramLabel = "FILE", description = "The file to create or replace.")
  private Path file;

  private record Result(String file, List<String> worlds) {}

  @Override
  protected void check() {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null
        || !Files.isDirectory(directory)
        || (Files.exists(file) && !Files.isRegularFile(file))) {
      throw invalid(file + " must be a regular file in an existing directory");
    }
  }

  @Override
  protected int run(Connection connection) {
    List<WorldId> worlds = Await.value(connection.attach().admin().backup(file));
    return print(
        new Result(file.toString(), worlds.stream().map(WorldId::name).toList()),
        result -> "saved %s in %s".formatted(RestoreCommand.describe(worlds), file));
  }
}
