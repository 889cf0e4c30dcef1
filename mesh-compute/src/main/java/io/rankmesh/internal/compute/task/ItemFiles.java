package io.rankmesh.internal.compute.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.compute.checkpoint.StoredResults;
import io.rankmesh.internal.compute.graph.Digests;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether the files that the items of a map name have changed since their results were
 * stored. A file's stamp is a digest of its size and time, and that of a directory covers its
 * files. If the function may write files, a stamp is taken when the task has ended, and otherwise
 * before it starts. Thread-safe; all methods may block.
 */
final class ItemFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ItemFiles.class);
  private static final long MISSING = 0;

  /** The stamp of a file that only the ranks may have. No later stamp equals it. */
  private static final long UNKNOWN = 1;

  private static final int MAX_NAME_LENGTH = 1024;
  private static final int MAX_RECENT = 1024;

  private final Path checkpoints;
  private final Set<Path> captured;
  private final boolean mayWrite;

  /** Lets the items that name the same directory list it once. */
  private final SequencedMap<Path, Watched> recent = new LinkedHashMap<>(16, 0.75f, true);

  private boolean hasWarned;

  /** A file or directory, as it was when an item first named it. */
  static final class Watched {
    private final Path path;
    private final long key;
    private final long stamp;
    private final long time;
    private boolean isShared;
    private boolean isRechecked;
    private boolean isOutput;

    private Watched(Path path, long stamp) {
      this.path = path;
      this.key = digest(path.toString());
      this.stamp = stamp;
      this.time = path.toFile().lastModified();
    }
  }

  /**
   * @param checkpoints the directory of the results, which is no part of a directory around it
   * @param captured the paths in the function, whose regular files count for each item
   * @param mayWrite whether the function may write files
   */
  ItemFiles(Path checkpoints, List<Object> captured, boolean mayWrite) {
    this.checkpoints = checkpoints;
    this.captured = paths(captured, false);
    this.mayWrite = mayWrite;
  }

  /**
   * Returns the files of an item.
   *
   * @param parts the item and the objects in it
   */
  synchronized List<Watched> of(Object item, List<Object> parts) {
    Set<Path> paths = paths(parts, item instanceof String);
    List<Watched> files = new ArrayList<>();
    paths.forEach(path -> files.add(watch(path)));
    for (Path path : captured) {
      if (!paths.contains(path) && path.toFile().isFile()) {
        Watched file = watch(path);
        file.isShared = true;
        files.add(file);
      }
    }
    return files;
  }

  private static Set<Path> paths(List<Object> objects, boolean isOneString) {
    Set<Path> paths = new LinkedHashSet<>();
    for (Object object : objects) {
      switch (object) {
        case Path path -> paths.add(path);
        case File file when file.getPath().indexOf(0) < 0 -> paths.add(file.toPath());
        case String name when isFile(name, isOneString) -> paths.add(Path.of(name));
        default -> {}
      }
    }
    return paths;
  }

  /** An item may have many words, so only those are looked up that look like a file's name. */
  private static boolean isFile(String name, boolean isItem) {
    return name.length() <= MAX_NAME_LENGTH
        && (isItem || name.contains(".") || name.contains("/"))
        && new File(name).isFile();
  }

  private Watched watch(Path path) {
    Watched file = recent.get(path);
    if (file == null) {
      file = new Watched(path, stamp(path));
      recent.put(path, file);
      if (recent.size() > MAX_RECENT) {
        recent.pollFirstEntry();
      }
    } else {
      file.isShared = true;
    }
    return file;
  }

  /** Returns whether a stored result is still valid for the files of its item. */
  synchronized boolean areUnchanged(List<Watched> files, StoredResults.Stored result) {
    if (result.stamps().isEmpty()) { // earlier builds have stored none
      return files.stream()
          .noneMatch(file ->
              !file.isShared && file.time > result.timeMillis() && file.path.toFile().isFile());
    }
    Map<Long, Long> now = new HashMap<>();
    files.forEach(file -> now.put(file.key, file.stamp));
    return result.stamps().get().entrySet().stream()
        .allMatch(stamp -> stamp.getValue().equals(now.getOrDefault(stamp.getKey(), MISSING)));
  }

  /**
   * Returns the stamps to store with a result, by the digest of each path. Leaves out what several
   * items name and has changed during the map, such as the directory of the outputs.
   */
  synchronized Map<Long, Long> stamps(List<Watched> files) {
    Map<Long, Long> stamps = new HashMap<>();
    for (Watched file : files) {
      if (mayWrite && file.isShared && !file.isOutput) {
        file.isOutput =
            file.path.toFile().lastModified() != file.time
                || (!file.isRechecked && stamp(file.path) != file.stamp);
        file.isRechecked = true;
      }
      if (!file.isOutput) {
        long stamp = mayWrite && !file.isShared ? stamp(file.path) : file.stamp;
        stamps.put(file.key, stamp == MISSING && file.stamp == MISSING ? unknown(file) : stamp);
      }
    }
    return stamps;
  }

  private long unknown(Watched file) {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "an item of a map names {}, which the driver does not see, so a later run computes such items again; to keep their results, pass the names as strings",
          file.path);
    }
    return UNKNOWN;
  }

  private long stamp(Path root) {
    var visitor =
        new SimpleFileVisitor<Path>() {
          long sum = MISSING;

          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes unused) {
            if (directory.toAbsolutePath().normalize().equals(checkpoints)) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            sum += digest(directory.toString());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            sum += digest(file + " " + attributes.size() + " " + attributes.lastModifiedTime());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException missingOrUnreadable) {
            return FileVisitResult.CONTINUE;
          }
        };
    try {
      Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, visitor);
      return visitor.sum;
    } catch (IOException unlisted) {
      return MISSING;
    }
  }

  private static long digest(String text) {
    return Digests.of(text.getBytes(UTF_8));
  }
}
