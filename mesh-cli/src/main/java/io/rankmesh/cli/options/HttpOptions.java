package io.rankmesh.cli.options;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.http.MeshHttp;
import io.rankmesh.internal.settings.Values;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The options for the HTTP server. */
public final class HttpOptions {
  private static final String ADDRESS = "mesh.http.address";

  @Option(
      names = "--http",
      paramLabel = "[HOST:]PORT",
      description =
          "Serve the web page, API, metrics and health checks, on loopback unless HOST is"
              + " given. Port 0 selects a free port. Prints how to log in.")
  private Optional<String> address = Optional.empty();

  @Option(
      names = "--http-token",
      paramLabel = "FILE",
      description =
          "File with the token for HTTP requests; created if missing. Default: a temporary"
              + " file with a new token at each start.")
  private Optional<String> token = Optional.empty();

  /** Returns the settings that the options stand for. */
  public Config settings() {
    Map<String, Object> settings = new HashMap<>();
    address.ifPresent(value -> settings.put(ADDRESS, value));
    token.ifPresent(file -> settings.put("mesh.http.token-file", file));
    return ConfigFactory.parseMap(settings);
  }

  /**
   * Starts the server if the configuration of the mesh has an address, and tells the user how to
   * log in.
   *
   * @param isTerminal whether the lines go to a terminal. Only then do they reveal the token,
   *     because other users may read logs and job output.
   */
  public static Optional<MeshHttp> serve(
      Mesh mesh, Consumer<String> lines, BooleanSupplier isTerminal) {
    if (Values.isOff(mesh.system().settings().config().getString(ADDRESS))) {
      return Optional.empty();
    }
    MeshHttp server = MeshHttp.start(mesh);
    lines.accept("serving HTTP at " + server.address());
    lines.accept("the HTTP token is in " + server.tokenFile());
    if (isTerminal.getAsBoolean()) {
      // Not in a URL, because a click would show it to all users in the browser's command line.
      lines.accept("the token is " + server.token());
    }
    lines.accept("to log in, enter that token at " + server.loginUrl().resolve("/"));
    return Optional.of(server);
  }
}
