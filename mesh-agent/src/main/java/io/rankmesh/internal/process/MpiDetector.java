package io.rankmesh.internal.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects that a program or one of its descendants has loaded an MPI library. The mesh does not
 * form MPI groups, so each rank of such a program would silently compute alone.
 *
 * <p>Samples {@code /proc}, often at first and then more and more rarely. It can miss a process
 * that is short-lived, and misses one that is linked statically.
 *
 * @param blocking executor for blocking calls
 * @param onLoaded called at most once, with the name of the library
 */
record MpiDetector(ProcessHandle program, Executor blocking, Consumer<String> onLoaded) {
  private static final long FIRST_INTERVAL_MS = 20;
  private static final long LAST_INTERVAL_MS = 5000;

  /** The interval is this fraction of the program's age. */
  private static final int BACK_OFF = 16;

  private static final Pattern LIBRARY = Pattern.compile("/(libmpi(ch)?([_-]\\w+)?\\.so[.\\d]*)");

  /** A rank that runs one of these forms a group of its own. */
  private static final Pattern LAUNCHER =
      Pattern.compile(".*/(mpirun|mpiexec|orterun|prterun|srun)(\\.\\w+)?");

  /** Samples the program until it has loaded a library or exited. */
  void start() {
    schedule(0);
  }

  private void schedule(long ageMs) {
    long intervalMs = Math.min(LAST_INTERVAL_MS, Math.max(FIRST_INTERVAL_MS, ageMs / BACK_OFF));
    CompletableFuture.delayedExecutor(intervalMs, MILLISECONDS, blocking)
        .execute(
            () -> {
              if (program.isAlive()) {
                library().ifPresentOrElse(onLoaded, () -> schedule(ageMs + intervalMs));
              }
            });
  }

  private Optional<String> library() {
    List<ProcessHandle> tree = Stream.concat(Stream.of(program), program.descendants()).toList();
    Optional<String> library = tree.stream().flatMap(each -> library(each).stream()).findFirst();
    return library.filter(loaded -> tree.stream().noneMatch(MpiDetector::isLauncher));
  }

  private static boolean isLauncher(ProcessHandle process) {
    return process.info().command().filter(LAUNCHER.asMatchPredicate()).isPresent();
  }

  private static Optional<String> library(ProcessHandle process) {
    try {
      Path maps = Path.of("/proc", Long.toString(process.pid()), "maps");
      Matcher library = LIBRARY.matcher(Files.readString(maps, ISO_8859_1));
      return library.find() ? Optional.of(library.group(1)) : Optional.empty();
    } catch (IOException exited) {
      return Optional.empty();
    }
  }
}
