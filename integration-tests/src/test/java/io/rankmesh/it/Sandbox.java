package io.rankmesh.it;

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
import java.util.stream.Stream;

/** A checkout that contains only the script, with replacements for the JDK and for Maven. */
public final class Sandbox {
  public static final String VERSION = "17.0.99";

  /** Creates the requested archive, or prints its arguments. */
  private static final String JAVA =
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

  private static final String MAVEN =
      """
      echo "$*" >>"$HOME/built"
      mkdir -p "$HOME/mesh-cli/target/dist"
      : >"$HOME/mesh-cli/target/dist/mesh.jar"
      """;

  private final Path home;

  private Sandbox(Path home) {
    this.home = home;
  }

  public static Sandbox in(Path home) throws IOException {
    Sandbox sandbox = new Sandbox(home);
    Files.copy(Distribution.script(), home.resolve("mesh"));
    sandbox.jdk(VERSION, JAVA);
    sandbox.maven(MAVEN);
    Files.createDirectories(home.resolve("mesh-core/src/main"));
    sandbox.source("Before.java", -120);
    return sandbox;
  }

  public Path home() {
    return home;
  }

  public void jdk(String version, String java) throws IOException {
    program(home.resolve("jdk/bin/java"), java);
    program(home.resolve("jdk/bin/javac"), "");
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");
  }

  public void maven(String script) throws IOException {
    program(home.resolve("bin/mvn"), script);
  }

  /** Creates a source file with this age. */
  public void source(String name, int secondsFromNow) throws IOException {
    touch(home.resolve("mesh-core/src/main").resolve(name), secondsFromNow);
  }

  /** Creates the files of a build with this age. */
  public void built(int secondsFromNow) throws IOException {
    Files.createDirectories(dist());
    touch(dist().resolve("mesh.jar"), secondsFromNow);
    touch(dist().resolve("mesh-" + VERSION + ".jsa"), secondsFromNow);
  }

  public Path dist() {
    return home.resolve("mesh-cli/target/dist");
  }

  /** Returns how often Maven was called. */
  public int builds() throws IOException {
    Path log = home.resolve("built");
    return Files.exists(log) ? Files.readAllLines(log).size() : 0;
  }

  public List<String> archives() throws IOException {
    try (Stream<Path> files = Files.list(dist())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".jsa"))
          .toList();
    }
  }

  public Program run(String... arguments) {
    return run(script(), arguments);
  }

  public Program run(Path script, String... arguments) {
    return run(script, Map.of(), arguments);
  }

  /** Runs the script with these environment variables. */
  public Program runWith(Map<String, String> variables, String... arguments) {
    return run(script(), variables, arguments);
  }

  /** Runs the script as the first process of a container. */
  public Program runAsInit(String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("unshare", "--pid", "--fork", "--mount-proc", "" + script()));
    return run(command, Map.of(), arguments);
  }

  private Path script() {
    return home.resolve("mesh");
  }

  private Program run(Path script, Map<String, String> variables, String... arguments) {
    return run(new ArrayList<>(List.of(script.toString())), variables, arguments);
  }

  private Program run(List<String> command, Map<String, String> variables, String... arguments) {
    command.addAll(List.of(arguments));
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("JAVA_HOME", home.resolve("jdk").toString());
    environment.put("HOME", home.toString());
    environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
    return Program.start(home, environment, command);
  }

  private static void program(Path file, String script) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void touch(Path file, int secondsFromNow) throws IOException {
    Files.writeString(file, "");
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(secondsFromNow)));
  }
}
