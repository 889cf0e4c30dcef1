package io.rankmesh.internal.error;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes {@code mesh} commands that a user can paste into a POSIX shell or zsh. Errors, reports and
 * the web page take their suggestions from here.
 *
 * @param options the options that a command needs to reach the mesh, such as {@code --seed} and its
 *     value
 */
public record MeshCommands(List<String> options) {
  /** Writes commands without options: those that need no mesh, or reach it by default. */
  public static final MeshCommands DEFAULTS = new MeshCommands(List.of());

  private static final String DEFAULT_SYSTEM = "akka://mesh@";
  private static final String DEFAULT_SEED = DEFAULT_SYSTEM + "127.0.0.1:25520";
  private static final String TLS = "mesh.tls";
  private static final Pattern LITERAL = Pattern.compile("[\\w./:-][\\w./:@,=+-]*");

  public MeshCommands {
    options = List.copyOf(options);
  }

  /**
   * Returns the commands for a shell on the machine of a node or client.
   *
   * @param config the settings of that node or client
   * @param seed the address of a member of the mesh
   */
  public static MeshCommands of(Config config, String seed) {
    List<String> options = new ArrayList<>();
    if (!seed.equals(DEFAULT_SEED)) {
      options.addAll(List.of("--seed", seed.replace(DEFAULT_SYSTEM, "")));
    }
    String hostname = config.getString("akka.remote.artery.canonical.hostname");
    if (!List.of("127.0.0.1", "localhost").contains(hostname) && !hostname.startsWith("<")) {
      options.addAll(List.of("--bind", hostname));
    }
    String keys = config.hasPath(TLS) ? config.getString(TLS) : "auto";
    if (!config.getString("akka.remote.artery.transport").equals("tls-tcp")) {
      options.add("--insecure");
    } else if (!List.of("auto", "off").contains(keys)) {
      options.addAll(List.of("--tls", Path.of(keys).toAbsolutePath().toString()));
    }
    return new MeshCommands(options);
  }

  /**
   * Returns a command line, such as {@code mesh logs 'train[3]' --seed 10.0.0.1:25520}.
   *
   * @param command the name of the command, such as {@code world show}
   * @param arguments each is converted with {@code toString} and quoted as one word
   */
  public String line(String command, Object... arguments) {
    return Stream.concat(Stream.of(arguments), options.stream())
        .map(word -> " " + quote(word.toString()))
        .collect(Collectors.joining("", "mesh " + command, ""));
  }

  private static String quote(String word) {
    return LITERAL.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
