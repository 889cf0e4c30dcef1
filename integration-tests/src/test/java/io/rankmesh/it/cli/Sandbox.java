package io.rankmesh.it.cli;

import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A checkout or distribution that has only the scripts, with replacements for Java and Maven. */
final class Sandbox {
  /** Creates the requested archive, or prints its arguments. */
  static final String JAVA =
      """
      for argument; do
        case $argument in
          -XX:ArchiveClassesAtExit=*)
            echo archive >"${argument#*=}"
            exit 0 ;;
        esac
      done
      echo "java $*"
      """;

  /** Records its arguments, and recreates the distribution. */
  static final String MAVEN =
      """
      echo "$*" >>"$HOME/built"
      dist=$HOME/mesh-cli/target/dist
      rm -rf "$dist"
      mkdir -p "$dist/bin"
      cp "$LAUNCHER" "$dist/bin/"
      : >"$dist/mesh.jar"
      """;

  private static final String VERSION = "25.0.99";

  private final Path home;
  private final Path script;
  private final Path dist;

  private Sandbox(Path home, String script, String dist) throws IOException {
    this.home = home.toRealPath();
    this.script = this.home.resolve(script);
    this.dist = this.home.resolve(dist);
    java(JAVA);
  }

  /** Creates a checkout that was never built. It runs {@code ./mesh}. */
  static Sandbox checkout(Path home) throws IOException {
    Sandbox sandbox = new Sandbox(home, "mesh", "mesh-cli/target/dist");
    Files.copy(Distribution.wrapper(), sandbox.script);
    sandbox.maven(MAVEN);
    return sandbox;
  }

  /** Creates a distribution without an archive. It runs {@code bin/mesh}. */
  static Sandbox distribution(Path home) throws IOException {
    Sandbox sandbox = new Sandbox(home, "bin/mesh", "");
    sandbox.unpack(0);
    return sandbox;
  }

  Path home() {
    return home;
  }

  Path dist() {
    return dist;
  }

  /** Returns where the installation keeps its own archive. */
  Path archive() {
    return dist.resolve("cds/mesh-" + VERSION + ".jsa");
  }

  void java(String script) throws IOException {
    java("jdk/bin", VERSION, script);
  }

  /** Creates a {@code java} in a directory. The directory {@code shims} is first on the PATH. */
  void java(String directory, String version, String script) throws IOException {
    String header =
        "[ \"$1\" != -fullversion ] || exec echo 'openjdk full version \"%s+7-LTS\"' >&2\n";
    program(home.resolve(directory).resolve("java"), header.formatted(version) + script);
  }

  void maven(String script) throws IOException {
    program(home.resolve("shims/mvn"), script);
  }

  /** Creates a source file with this modification time. */
  void source(String path, int secondsFromNow) throws IOException {
    touch(home.resolve(path), secondsFromNow);
  }

  /** Creates the files of a build with this modification time, and its archive. */
  void built(int secondsFromNow) throws IOException {
    unpack(secondsFromNow);
    archived();
  }

  void archived() throws IOException {
    touch(archive(), 0);
  }

  private void unpack(int secondsFromNow) throws IOException {
    Files.copy(
        Distribution.launcher(), Files.createDirectories(dist.resolve("bin")).resolve("mesh"));
    touch(dist.resolve("lib/mesh-agent.jar"), secondsFromNow);
    touch(dist.resolve("mesh.jar"), secondsFromNow);
  }

  /** Returns how often Maven has run. */
  int builds() throws IOException {
    Path log = home.resolve("built");
    return Files.exists(log) ? Files.readAllLines(log).size() : 0;
  }

  Program run(String... arguments) {
    return runWith(Map.of(), arguments);
  }

  /** Runs the script with these environment variables. */
  Program runWith(Map<String, String> variables, String... arguments) {
    return run(List.of(script.toString()), variables, arguments);
  }

  /** Runs the script through a relative link to an absolute link, both in this directory. */
  Program runThroughLinks(Path directory, String... arguments) throws IOException {
    Path absolute = Files.createSymbolicLink(directory.resolve("absolute"), script);
    Path relative = Files.createSymbolicLink(directory.resolve("relative"), absolute.getFileName());
    return run(List.of(relative.toString()), Map.of(), arguments);
  }

  /** Runs the script in a pipeline, which ends only when no process holds its output open. */
  Program runPiped(String... arguments) {
    return run(
        List.of("sh", "-c", "\"$@\" 2>&1 | cat", "sh", script.toString()), Map.of(), arguments);
  }

  /** Runs the script as process 1 of a container. */
  Program runAsInit(String... arguments) {
    return run(
        List.of("unshare", "--pid", "--fork", "--mount-proc", script.toString()),
        Map.of(),
        arguments);
  }

  private Program run(List<String> program, Map<String, String> variables, String... arguments) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(arguments));
    Map<String, String> environment = new HashMap<>(variables);
    environment.putIfAbsent("XDG_CACHE_HOME", home.resolve(".cache").toString());
    environment.putIfAbsent("JAVA_HOME", home.resolve("jdk").toString());
    environment.put("HOME", home.toString());
    environment.put("PATH", home.resolve("shims") + ":" + System.getenv("PATH"));
    environment.put("LAUNCHER", Distribution.launcher().toString());
    return Program.start(home, environment, command);
  }

  private static void program(Path file, String script) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void touch(Path file, int secondsFromNow) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "");
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(secondsFromNow)));
  }
}
