package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.compute.checkpoint.Manifest.Entry;
import io.rankmesh.internal.compute.checkpoint.Manifest.Sink;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Reads a committed checkpoint in place, which is safe for the job that owns its directory. A state
 * is checked when it is read, and the saved files by {@link #verifyFiles}. A caller that needs a
 * path gets one of the {@link Copies}.
 */
sealed class StoredCheckpoint implements Checkpoint permits PinnedCheckpoint {
  private static final String FILES = Manifest.FILES + "/";
  private static final int MAX_LISTED = 8;

  private final Path path;
  private final long number;
  private final GraphCodec codec;
  private final Manifest manifest;
  private final Map<String, Entry> entries;
  private final Copies copies = new Copies();

  /** Reads the manifest of the checkpoint at {@code path}. */
  StoredCheckpoint(Path path, long number, GraphCodec codec) {
    this.path = path;
    this.number = number;
    this.codec = codec;
    Path file = path.resolve(Manifest.NAME);
    try {
      Format.CHECKPOINT.refuseNewer(file);
      this.manifest =
          Manifest.parse(Files.readString(file, ISO_8859_1), number)
              .orElseThrow(() ->
                  damaged(file + " has the wrong checksum, or is that of another checkpoint"));
    } catch (IOException e) {
      throw unreadable(file, e);
    }
    this.entries = manifest.entries().stream().collect(Collectors.toMap(Entry::name, same -> same));
  }

  Manifest manifest() {
    return manifest;
  }

  Path path() {
    return path;
  }

  @Override
  public long number() {
    return number;
  }

  @Override
  public Shape shape() {
    return manifest.shape();
  }

  @Override
  public <T> T state(int index, Class<T> type) {
    Entry entry = requireNonNull(entries.get(Manifest.stateOf(Objects.checkIndex(index, size()))));
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(entry.size()));
    read(entry, chunk -> bytes.put(chunk.limit(Math.min(chunk.limit(), bytes.remaining()))));
    try {
      return codec.deserialize(bytes.array(), type);
    } catch (IllegalArgumentException e) {
      throw new CheckpointException(
          "%s is intact, but can't be restored: %s. Put the classes of the program that wrote it on the class path"
              .formatted(path.resolve(entry.name()), e.getMessage()),
          e);
    }
  }

  @Override
  public List<String> fileNames() {
    return savedFiles().stream().map(file -> file.name().substring(FILES.length())).toList();
  }

  private List<Entry> savedFiles() {
    return manifest.entries().stream()
        .filter(entry -> entry.name().startsWith(FILES) && !entry.isDirectory())
        .toList();
  }

  @Override
  public Path file(String name) {
    Path wanted = Path.of(FILES, name).normalize();
    Entry exact = name.endsWith("/") ? null : entries.get(FILES + name);
    List<Entry> parts =
        exact != null && !exact.isDirectory()
            ? List.of(exact)
            : manifest.entries().stream()
                .filter(entry -> entry.name().startsWith(FILES))
                .filter(entry -> Path.of(entry.name()).startsWith(wanted))
                .toList();
    if (parts.isEmpty()) {
      List<String> names = fileNames();
      throw new IllegalArgumentException(
          "%s has no file \"%s\"; the ranks have saved %s%s"
              .formatted(
                  path,
                  name,
                  names.stream().limit(MAX_LISTED).toList(),
                  names.size() > MAX_LISTED ? " and more" : ""));
    }
    return locate(parts).resolve(wanted);
  }

  /** Returns a directory with copies of the given files of the checkpoint. */
  Path locate(List<Entry> parts) {
    return copies.add(this, parts);
  }

  final void deleteCopies() {
    copies.delete();
  }

  /**
   * Checks one rank's share of the saved files, so that the ranks of a job together read each file
   * once. The first rank also looks for added files, which a library might load. It ignores empty
   * ones, such as lock files.
   */
  void verifyFiles(int index, int size) {
    List<Entry> bySize =
        savedFiles().stream().sorted(Comparator.comparingLong(Entry::size)).toList();
    for (int next = index; next < bySize.size(); next += size) {
      read(bySize.get(next), Sink.NONE);
    }
    if (index == 0 && entries.containsKey(FILES)) {
      Path files = path.resolve(FILES);
      for (Entry entry : manifest.entries()) {
        if (entry.isDirectory() && !Files.isDirectory(path.resolve(entry.name()))) {
          throw damaged(path.resolve(entry.name()) + " is missing");
        }
      }
      try {
        for (Path file : CheckpointDirectory.tree(files)) {
          if (!entries.containsKey(CheckpointDirectory.nameOf(file, files))
              && Files.isRegularFile(file)
              && Files.size(file) > 0) {
            throw new CheckpointException(
                "checkpoint %s has been changed: %s was added after its commit. Remove that file"
                    .formatted(number, file));
          }
        }
      } catch (IOException e) {
        throw unreadable(files, e);
      }
    }
  }

  /** Passes the content of a file to a sink, and then throws if it was damaged. */
  final void read(Entry expected, Sink sink) {
    Path file = path.resolve(expected.name());
    Entry found;
    try {
      found = scan(expected.name(), sink);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
    if (found.size() != expected.size()) {
      throw damaged("%s has %s bytes instead of %s".formatted(file, found.size(), expected.size()));
    } else if (!found.equals(expected)) {
      throw damaged(file + " has the wrong checksum");
    }
  }

  Entry scan(String name, Sink sink) throws IOException {
    try (FileChannel file = FileChannel.open(path.resolve(name))) {
      return Entry.scan(name, file, sink);
    }
  }

  final CheckpointException unreadable(Path file, IOException e) {
    if (Files.notExists(path)) {
      return new CheckpointException(
          path
              + " has been deleted, because a job keeps only its last two checkpoints; read the newest one",
          e);
    }
    return e instanceof NoSuchFileException
        ? damaged(file + " is missing")
        : new CheckpointException(
            "cannot read " + file + ": " + e + "; check the file and its permissions", e);
  }

  private CheckpointException damaged(String how) {
    return new CheckpointException(
        "checkpoint %s is damaged: %s. Restore it from a backup. Or, while no job uses the directory, delete %s to go back to the one before it, or to the start"
            .formatted(number, how, path));
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return path.toString();
  }
}
