package io.rankmesh.internal.subprocess.environment;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.shell.JvmDefaults;
import io.rankmesh.internal.shell.JvmOptions;
import io.rankmesh.internal.shell.LoadOptions;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of procs that run in their own JVM.
 *
 * @param javaHome {@code java.home} of the JVM to run
 * @param classPath class path as text, with the separators of the platform
 * @param mainClass binary name of the proc's main class
 * @param options JVM options of every proc of the mesh
 * @param cdsArchive class-data archive that makes procs start faster. An archive is ignored
 *     silently if it is missing or does not match the JVM, its options or the class path.
 */
public record JvmCommand(
    Path javaHome,
    String classPath,
    String mainClass,
    List<String> options,
    Optional<Path> cdsArchive) {
  /** Prevents a warning about Akka's use of {@code sun.misc.Unsafe}. */
  private static final String ALLOW_UNSAFE = "--sun-misc-unsafe-memory-access=allow";

  private static final Pattern MAX_HEAP =
      Pattern.compile("(?:-Xmx|-XX:MaxHeapSize=)(\\d+)([kKmMgGtT]?)");
  private static final Pattern MAX_PERCENTAGE =
      Pattern.compile("-XX:MaxRAMPercentage=(\\d+(?:\\.\\d+)?)");

  /**
   * Makes a JVM that can't start print the reason to stderr instead of stdout. The report of an
   * exit quotes only stderr.
   */
  private static final String ERRORS_TO_STDERR = "-XX:+DisplayVMOutputToStderr";

  /** Maximum size of an argument on the command line. Linux accepts arguments of up to 128 KiB. */
  private static final int LONGEST_ARGUMENT_BYTES = 100_000;

  /** The encoding of arguments. */
  private static final Charset NATIVE = Charset.forName(System.getProperty("sun.jnu.encoding"));

  /**
   * Returns a command that runs {@code mainClass} on this JVM's own JDK, with its {@link
   * LoadOptions}.
   *
   * @param options JVM options of every proc of the mesh
   */
  public static JvmCommand ofThisJvm(
      List<Path> classPath, String mainClass, List<String> options, Optional<Path> cdsArchive) {
    List<String> all = new ArrayList<>();
    all.add(ALLOW_UNSAFE);
    all.addAll(LoadOptions.ofThisJvm());
    all.addAll(options);
    return new JvmCommand(
        Path.of(System.getProperty("java.home")),
        classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
        mainClass,
        all,
        cdsArchive);
  }

  /**
   * Adds a heap and a collector for one of several JVMs on a machine, unless the options have
   * chosen them. A JVM with several cores gets the collector with the highest throughput.
   */
  public JvmCommand sizedFor(double heapPercentage, int jvms, int cores) {
    List<String> all = new ArrayList<>();
    all.add(String.format(Locale.ROOT, "-XX:MaxRAMPercentage=%.3f", heapPercentage));
    all.add(
        String.format(
            Locale.ROOT, "-XX:InitialRAMPercentage=%.3f", Math.min(heapPercentage, 3.0 / jvms)));
    all.addAll(
        cores / jvms < 2
            ? List.of("-XX:+UseSerialGC")
            : List.of("-XX:+UseParallelGC", "-XX:ParallelGCThreads=" + cores / jvms));
    return new JvmCommand(javaHome, classPath, mainClass, optionsOver(all), cdsArchive);
  }

  private List<String> optionsOver(List<String> defaults) {
    return Stream.concat(JvmDefaults.beside(options, defaults).stream(), options.stream()).toList();
  }

  /**
   * Returns the maximum heap in bytes, if the mesh, the world or the environment has chosen it.
   *
   * @param totalBytes the memory of the machine
   */
  public Optional<Long> chosenHeap(
      List<String> worldOptions, Map<String, String> variables, long totalBytes) {
    List<String> arguments = Stream.concat(options.stream(), worldOptions.stream()).toList();
    String all = String.join(" ", JvmOptions.of(variables, arguments));
    return last(MAX_HEAP, all)
        .map(size ->
            Double.parseDouble(size.group(1))
                * Math.pow(1024, " kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT))))
        .or(() ->
            last(MAX_PERCENTAGE, all)
                .map(share -> Double.parseDouble(share.group(1)) / 100 * totalBytes))
        .map(bytes -> Math.min(bytes.longValue(), totalBytes));
  }

  private static Optional<MatchResult> last(Pattern option, String options) {
    return option.matcher(options).results().reduce((earlier, later) -> later);
  }

  /**
   * Returns the command line with the options of a world. Those of the mesh give way to them and to
   * the environment's, as {@link JvmDefaults} decides.
   *
   * @param variables those that the JVM gets in addition to the environment of this one
   */
  public List<String> command(List<String> worldOptions, Map<String, String> variables) {
    List<String> defaults = new ArrayList<>();
    cdsArchive.ifPresent(archive -> defaults.addAll(archiveOptions(archive)));
    defaults.add(ERRORS_TO_STDERR);
    List<String> command = new ArrayList<>();
    command.add(java(javaHome));
    command.addAll(
        JvmDefaults.beside(JvmOptions.of(variables, worldOptions), optionsOver(defaults)));
    command.addAll(worldOptions);
    command.add("-cp");
    command.add(classPath);
    command.add(mainClass);
    return List.copyOf(command);
  }

  /** Returns the command line of a JVM without additional variables. */
  public List<String> command(List<String> worldOptions) {
    return command(worldOptions, Map.of());
  }

  /**
   * Starts a process. If it runs the {@code java} of this JVM and one of its arguments is too long
   * for the system, such as a class path with a thousand jars, the JVM reads its arguments from a
   * temporary file.
   */
  public static Process start(ProcessBuilder builder) throws IOException {
    List<String> command = builder.command();
    int first = command.indexOf(java(Path.of(System.getProperty("java.home")))) + 1;
    if (first == 0 || command.stream().noneMatch(JvmCommand::isTooLong)) {
      return Processes.start(builder);
    }
    Path file = TemporaryFiles.newFile("rankmesh-", ".args"); // only the user has access
    boolean started = false;
    try {
      List<String> arguments = command.subList(first, command.size());
      FileErrors.naming(
          file,
          () -> Files.write(file, arguments.stream().map(JvmCommand::quoted).toList(), NATIVE));
      List<String> shorter = new ArrayList<>(command.subList(0, first));
      shorter.add("@" + file);
      Process process = Processes.start(builder.command(shorter));
      Processes.exitOf(process).thenRun(() -> file.toFile().delete());
      started = true;
      return process;
    } finally {
      if (!started) {
        Files.delete(file);
      }
    }
  }

  private static String java(Path home) {
    return home.resolve("bin").resolve("java").toString();
  }

  private static boolean isTooLong(String argument) {
    return argument.getBytes(NATIVE).length > LONGEST_ARGUMENT_BYTES;
  }

  private static String quoted(String argument) {
    return '"' + argument.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }

  /**
   * Returns the options with which a JVM uses an archive, and silently ignores one that does not
   * fit.
   */
  private static List<String> archiveOptions(Path archive) {
    // The JVM complains under the tags cds and cds+dynamic. The star includes both.
    return List.of("-XX:SharedArchiveFile=" + archive, "-Xshare:auto", "-Xlog:cds*=off");
  }
}
