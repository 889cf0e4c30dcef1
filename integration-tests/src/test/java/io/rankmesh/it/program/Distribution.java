package io.rankmesh.it.program;

import io.rankmesh.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The packaged programs, and the commands that run them with the JVM of the tests. */
public final class Distribution {
  /** JVM options for a fast start. */
  public static final List<String> QUICK_START =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=256m");

  private static final List<String> NODE_OPTIONS =
      List.of(
          "-Xss512k",
          "-XX:ActiveProcessorCount=" + Runtime.getRuntime().availableProcessors(),
          "-Xlog:cds*=off",
          "-Xshare:auto");

  private static final String MAIN = "io.rankmesh.cli.Main";
  public static final String ALLOW_UNSAFE = "--sun-misc-unsafe-memory-access=allow";

  private Distribution() {}

  /** Directory with {@code mesh.jar} and {@code lib}. */
  public static Path directory() {
    return property("mesh.dist");
  }

  /** The jar of the example programs. */
  public static Path examples() {
    return directory().resolve("examples/mesh-examples.jar");
  }

  /** The script {@code bin/mesh}. */
  public static Path launcher() {
    return directory().resolve("bin/mesh");
  }

  /** The script {@code ./mesh} of this checkout. */
  public static Path wrapper() {
    return property("mesh.checkout").resolve("mesh");
  }

  /** The JDK that runs the tests. */
  public static Path javaHome() {
    return Path.of(System.getProperty("java.home"));
  }

  /** Returns the command {@code mesh} without arguments. */
  static List<String> mesh() {
    return java(archiveOptions());
  }

  /**
   * Returns a command that runs an application through {@link #launcher}, because only that can
   * start its JVM. Returns any other command as it is.
   */
  static List<String> withLauncherIfNeeded(List<String> command) {
    int java = command.indexOf(javaHome().resolve("bin/java").toString());
    int main = command.indexOf(MAIN);
    if (main < 0 || main == command.size() - 1 || command.contains("--")) {
      return command;
    }
    List<String> options = command.subList(java + 1, main - 2);
    List<String> launched = new ArrayList<>(command.subList(0, java));
    launched.addAll(List.of("env", "JAVA_HOME=" + javaHome()));
    switch (command.get(main + 1)) {
      case "run" -> {
        launched.addAll(List.of(launcher().toString(), "run"));
        options.forEach(option -> launched.add("--driver-option=" + option));
      }
      case "demo" -> {
        launched.add("JDK_JAVA_OPTIONS=" + String.join(" ", quickStart()));
        launched.addAll(List.of(launcher().toString(), "demo"));
      }
      default -> {
        return command;
      }
    }
    launched.addAll(command.subList(main + 2, command.size()));
    return launched;
  }

  /** Creating the archive takes longer than it saves, unless the tests start many JVMs. */
  private static List<String> archiveOptions() {
    return Boolean.getBoolean("mesh.test.archive")
        ? List.of(
            "-XX:SharedArchiveFile=" + Archive.PATH,
            "-Dmesh.host.jvm.shared-archive=" + Archive.PATH)
        : List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");
  }

  /**
   * Returns the JVM options that give a program the timeouts of this JVM. Two settings are
   * repeated, because the commands have defaults that override the file.
   */
  public static List<String> timeouts() {
    return List.of(
        "-Dconfig.file=" + System.getProperty("config.file"),
        "-Dmesh.client.inspect-timeout=1m",
        "-Dmesh.client.advanced.subscription-renewal=10s");
  }

  /** Returns the {@link #timeouts}, and the options that save CPU time in a short-lived JVM. */
  public static List<String> quickStart() {
    return Stream.concat(QUICK_START.stream(), timeouts().stream()).toList();
  }

  /** Like {@link #mesh}, with the test classes added to the class path. */
  static List<String> meshWithTestClasses() {
    List<String> command = mesh();
    int classPath = command.indexOf("-cp") + 1;
    command.set(
        classPath, command.get(classPath) + File.pathSeparator + property("mesh.testClasses"));
    return command;
  }

  /**
   * Returns the command of a test program that is optimized for long runs.
   *
   * @param options options of the JVM
   */
  static List<String> testProgram(String mainClass, List<String> options) {
    String classes = property("mesh.testClasses") + File.pathSeparator + locationOf(Waiting.class);
    return program(classes, mainClass, options);
  }

  private static String locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation().getPath();
  }

  private static List<String> program(String classes, String mainClass, List<String> options) {
    List<String> command = new ArrayList<>();
    command.add(javaHome().resolve("bin/java").toString());
    command.add(ALLOW_UNSAFE);
    command.addAll(archiveOptions());
    command.addAll(List.of("-Xlog:cds*=off", "-Xshare:auto"));
    command.addAll(timeouts());
    command.addAll(options);
    String classPath = directory().resolve("mesh.jar") + File.pathSeparator + classes;
    command.addAll(List.of("-cp", classPath, mainClass));
    return command;
  }

  private static List<String> java(List<String> options) {
    Path jar = directory().resolve("mesh.jar");
    if (!Files.isReadable(jar)) {
      throw new AssertionError(jar + " is not there; run `mvn package` first");
    }
    List<String> command = new ArrayList<>();
    command.add(javaHome().resolve("bin/java").toString());
    command.addAll(NODE_OPTIONS);
    command.addAll(quickStart());
    command.add(ALLOW_UNSAFE);
    command.addAll(options);
    command.addAll(List.of("-cp", jar.toString(), MAIN));
    return command;
  }

  private static Path property(String name) {
    String value = System.getProperty(name);
    if (value == null) {
      throw new AssertionError("system property " + name + " is not set; run the tests by Maven");
    }
    return Path.of(value).toAbsolutePath().normalize();
  }

  /**
   * A class data archive for all programs, which halves the start time of each JVM. The first JVM
   * of the tests that needs it creates it, and the others wait. It is valid until {@code mesh.jar}
   * changes.
   */
  private static final class Archive {
    static final Path PATH = find();

    private static Path find() {
      try {
        Path scratch = Files.createDirectories(property("mesh.scratch"));
        Path archive = scratch.resolve("programs-" + Runtime.version().feature() + ".jsa");
        Path jar = directory().resolve("mesh.jar");
        try (FileChannel channel =
            FileChannel.open(
                scratch.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
          channel.lock();
          if (!isNewer(archive, jar)) {
            make(archive, scratch.resolve("warm-up.log"));
          }
        }
        return archive;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static boolean isNewer(Path archive, Path jar) throws IOException {
      return Files.exists(archive)
          && Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(jar)) > 0;
    }

    private static void make(Path archive, Path log) throws IOException {
      Path part = archive.resolveSibling("part.jsa");
      Files.deleteIfExists(part);
      List<String> command = java(List.of("-XX:ArchiveClassesAtExit=" + part));
      command.add("warm-up");
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      Process ended = Waiting.get("an archive, see " + log, process.onExit());
      if (ended.exitValue() != 0) {
        throw new AssertionError("no archive could be made:\n" + Files.readString(log));
      }
      Files.move(part, archive, StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
