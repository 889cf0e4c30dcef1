package io.rankmesh.cli.node;

import static java.util.stream.Collectors.joining;

import io.rankmesh.MeshException;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.settings.Addresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The directory of a control plane node below the user's state directory, {@code
 * ~/.local/state/rankmesh/10.0.0.1_25520}. A node that restarts at the same address finds its state
 * there. For a loopback address, the directory's name also identifies the machine, because several
 * machines may share one home directory.
 */
final class StateDirectory {
  /** The state directory of the image and of the systemd unit, which no other machine shares. */
  private static final Path UNSHARED = Path.of("/var/lib");

  private StateDirectory() {}

  /**
   * Returns the directory, which may not exist yet. Its parent exists.
   *
   * @param environment the environment variables of the user
   * @throws IOException if the directory can't be used; the message states the reason
   * @throws MeshException if the directory does not exist, but another may be this node's store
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
    if (Files.notExists(directory)) {
      refuseIfRenamed(directory, port, parent.startsWith(UNSHARED));
    }
    return directory;
  }

  /**
   * Throws if a store beside {@code directory} may be the one that this node has used under another
   * name or address. It may as well be that of another machine with the same home, so only the
   * operator can choose.
   *
   * @param isUnshared whether all stores there are of this machine
   */
  static void refuseIfRenamed(Path directory, int port, boolean isUnshared) throws IOException {
    Pattern names = Pattern.compile("(?<host>.+?)_" + port + "(_.*-\\p{XDigit}{8})?");
    Matcher own = names.matcher(String.valueOf(directory.getFileName()));
    List<Path> former = new ArrayList<>();
    for (Path other : PrivateDirectory.list(directory.resolveSibling("."), "*")) {
      Matcher its = names.matcher(String.valueOf(other.getFileName()));
      if (own.matches()
          && its.matches()
          && (isUnshared || own.group("host").equals(its.group("host")))
          && isIdleStore(other)) {
        former.add(other.normalize());
      }
    }
    if (!former.isEmpty()) {
      throw new MeshException(
          ("store: %s does not exist, but %s does, which this machine may have used under another"
                  + " name or address. To keep that mesh, name it with --store, or rename it. To"
                  + " start with an empty store, pass --store %1$s once")
              .formatted(
                  directory,
                  former.stream().map(Path::toString).sorted().collect(joining(" and "))));
    }
  }

  /** Returns whether a directory has a store that no running node uses. */
  private static boolean isIdleStore(Path directory) {
    if (!Files.exists(directory.resolve("complete"))) {
      return false;
    }
    try {
      var lock = PrivateDirectory.lock(directory);
      if (lock.isPresent()) {
        lock.get().close();
      }
      return lock.isPresent();
    } catch (IOException unknown) {
      return true; // a needless refusal loses nothing
    }
  }
}
