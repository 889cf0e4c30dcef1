package io.rankmesh.cli.options;

import io.rankmesh.TlsKeys;
import io.rankmesh.internal.launch.NodeConfig;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for TLS. They are mutually exclusive, and override the configuration. */
public final class TlsOptions {
  public static final String SETTING = "mesh.tls";
  private static final String WARNING =
      "warning: --insecure turns TLS off; anyone who can connect to a node, including other users"
          + " of its machine, can control the mesh and run programs as its owner";

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description = {
        "Use the keys that `mesh tls new` created in DIR.",
        "Default: $MESH_TLS, or ~/.local/state/rankmesh/keys, created on first use."
      })
  private Optional<Path> directory = NodeOptions.variable("MESH_TLS").map(Path::of);

  @Option(
      names = "--insecure",
      description =
          "Turn TLS off. Anyone who can connect to a node can then run programs as its owner.")
  private boolean insecure;

  public void warnIfInsecure() {
    if (insecure) {
      System.err.println(WARNING);
    }
  }

  /**
   * Applies the options to a node in this JVM.
   *
   * @throws IllegalArgumentException if the keys can't be used
   */
  public NodeConfig applyTo(NodeConfig node) {
    return insecure ? node.withoutTls() : keys().map(node::withTls).orElse(node);
  }

  /** Throws if the selected keys can't be used, so that no application starts in vain. */
  public void check() {
    var _ = keys();
  }

  private Optional<TlsKeys> keys() {
    return directory.map(path -> TlsKeys.in(NodeOptions.checked(path, "MESH_TLS")));
  }
}
