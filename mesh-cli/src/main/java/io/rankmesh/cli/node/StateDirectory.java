package io.rankmesh.cli.node;

import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.settings.Addresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The directory of a control plane node below the user's state directory, {@code
 * ~/.local/state/rankmesh/10.0.0.1_25520}. A node that restarts at the same address finds its state
 * there. For a loopback address, the directory's name also identifies the machine, because several
 * machines may share one home directory.
 */
final class StateDirectory {
  private StateDirectory() {}

  /**
   * Returns the directory, which may not exist yet. Its parent exists.
   *
   * @param environment the environment variables of the user
   * @throws IOException if the directory can't be used; the message states the reason
   */
  static Path of(Map<String, String> environment, String host, int port) throws IOException {
    String state = environment.getOrDefault("XDG_STATE_HOME", "");
    String home = environment.getOrDefault("HOME", "");
    if (!Path.of(state).isAbsolute() && !Path.of(home).isAbsolute()) {
      throw new IOException("neither XDG_STATE_HOME nor HOME is set");
    }
    Path parent =
        (Path.of(state).isAbsolute() ? Path.of(state) : Path.of(home, ".local", "state"))
            .resolve("rankmesh");
    String machine = Addresses.isOfEveryMachine(host) ? "_" + Platform.MACHINE : "";
    Path directory = parent.resolve(Addresses.withoutBrackets(host) + "_" + port + machine);
    try {
      Files.createDirectories(parent);
    } catch (IOException e) {
      throw new IOException(parent + " can't be created", e);
    }
    if (!Files.isWritable(Files.exists(directory) ? directory : parent)) {
      throw new IOException(directory + " can't be written");
    }
    return directory;
  }
}
