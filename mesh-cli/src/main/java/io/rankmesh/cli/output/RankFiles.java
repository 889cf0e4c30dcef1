package io.rankmesh.cli.output;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The layout of {@code --output DIR}: the unchanged bytes of all starts of a rank, in {@code
 * DIR/WORLD/RANK.out} and {@code .err}.
 *
 * <p>The directory of a world is always new: if its name is taken, it is {@code WORLD.2}, and so
 * on. A file is open only during a write, so the number of ranks is not limited by descriptors.
 */
final class RankFiles implements Layout {
  private final Path directory;
  private final Consumer<String> reports;
  private final Map<WorldId, Path> worlds = new HashMap<>();

  /**
   * @param directory has passed {@link #prepare}
   * @param reports takes messages for the user
   */
  RankFiles(Path directory, Consumer<String> reports) {
    this.directory = directory;
    this.reports = reports;
  }

  /**
   * Creates the directory if necessary, and tries it out.
   *
   * @throws IllegalArgumentException if it can't be used
   */
  static void prepare(Path directory) {
    try {
      Files.createDirectories(directory);
      Files.delete(Files.createTempDirectory(directory, ".rankmesh-"));
    } catch (IOException e) {
      String reason =
          e instanceof FileAlreadyExistsException ? "Not a directory" : FileErrors.reason(e);
      throw new IllegalArgumentException("can't write to " + directory + ": " + reason, e);
    }
  }

  @Override
  public void add(Source source, byte[] bytes) throws IOException {
    String name = source.proc().rank() + (source.stream() == Stream.STDOUT ? ".out" : ".err");
    Path path = directoryOf(source.proc().world()).resolve(name);
    try (FileChannel file = FileChannel.open(path, CREATE, APPEND)) {
      ByteBuffer rest = ByteBuffer.wrap(bytes);
      while (rest.hasRemaining()) {
        file.write(rest);
      }
    }
  }

  /** Leaves an empty file for a stream without output. */
  @Override
  public void end(Source source) throws IOException {
    add(source, new byte[0]);
  }

  private Path directoryOf(WorldId world) throws IOException {
    Path preferred = directory.resolve(world.name());
    for (int number = 1; !worlds.containsKey(world); number++) {
      Path candidate = number == 1 ? preferred : directory.resolve(world + "." + number);
      if (tryCreate(candidate)) {
        worlds.put(world, candidate);
        if (number > 1) {
          reports.accept(preferred + " exists; the output of " + world + " is in " + candidate);
        }
      }
    }
    return worlds.get(world);
  }

  private static boolean tryCreate(Path directory) throws IOException {
    try {
      Files.createDirectory(directory);
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }
}
