package io.rankmesh.examples.wordcount;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * Counts the words of its rank's share of the files. Fails if it can't read a file.
 *
 * <p>Reads one buffer per message, so that it can be stopped at any time.
 */
final class WordCounter {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("word-counter", Command.class, Params.class, WordCounter::create);

  /** Directories of Git and of Maven's output. */
  private static final List<String> SKIPPED = List.of(".git", "target");

  private static final int BUFFER_BYTES = 256 * 1024;

  /** A file with a NUL among its first bytes is not text. */
  private static final int PROBE_BYTES = 8192;

  private final Path root;
  private final ActorRef<Command> self;
  private final Queue<Path> files = new ArrayDeque<>();
  private final WordCounts counts = new WordCounts();
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private Optional<InputStream> open = Optional.empty();
  private int textFiles;
  private long bytes;
  private int skippedBinary;
  private int skippedSpecial;

  /**
   * @param root file or directory, as a URI, because its name may not be valid text
   */
  record Params(URI root) implements MeshSerializable {}

  /** The messages of the counter. */
  sealed interface Command extends MeshSerializable {}

  /** Starts counting. The counter replies when it has read all its files. */
  record Count(ActorRef<Share> replyTo) implements Command {}

  private record ReadNext(ActorRef<Share> replyTo) implements Command {}

  /**
   * The result of one rank.
   *
   * @param counts the number of occurrences of each word
   */
  record Share(
      Map<String, Long> counts,
      int files,
      long bytes,
      long words,
      int skippedBinary,
      int skippedSpecial)
      implements MeshSerializable {}

  private WordCounter(Path root, ActorRef<Command> self) {
    this.root = root;
    this.self = self;
  }

  static Behavior<Command> create(SpawnContext where, Params params) {
    return Behaviors.setup(
        context -> new WordCounter(Path.of(params.root()), context.getSelf()).counting(where));
  }

  private Behavior<Command> counting(SpawnContext where) {
    return Behaviors.receive(Command.class)
        .onMessage(Count.class, count -> onCount(where, count.replyTo()))
        .onMessage(ReadNext.class, next -> onReadNext(next.replyTo()))
        .onSignal(PostStop.class, stopped -> closeFile())
        .build();
  }

  /** Finds this rank's files. The hash of a file's path determines its rank. */
  private Behavior<Command> onCount(SpawnContext where, ActorRef<Share> replyTo)
      throws IOException {
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            boolean isSkipped =
                SKIPPED.stream().anyMatch(directory::endsWith) && !directory.equals(root);
            return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException && !file.equals(root)) {
              return FileVisitResult.CONTINUE; // deleted since its directory was listed
            }
            throw failure;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (Math.floorMod(file.toString().hashCode(), where.worldSize()) != where.rank()) {
              return FileVisitResult.CONTINUE;
            }
            if (attributes.isRegularFile()) {
              files.add(file);
            } else {
              skippedSpecial++;
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return onReadNext(replyTo);
  }

  private Behavior<Command> onReadNext(ActorRef<Share> replyTo) throws IOException {
    if (files.isEmpty()) {
      replyTo.tell(
          new Share(
              counts.byWord(), textFiles, bytes, counts.total(), skippedBinary, skippedSpecial));
      return Behaviors.same();
    }
    boolean isStart = open.isEmpty();
    if (isStart) {
      try {
        open = Optional.of(Files.newInputStream(files.element()));
      } catch (NoSuchFileException deleted) {
        files.remove();
        self.tell(new ReadNext(replyTo));
        return Behaviors.same();
      }
    }
    int length = open.get().readNBytes(buffer, 0, buffer.length);
    if (isStart && !files.element().equals(root) && isBinary(length)) {
      skippedBinary++;
      finishFile();
    } else {
      counts.read(buffer, length);
      bytes += length;
      if (length < buffer.length) {
        textFiles++;
        finishFile();
      }
    }
    self.tell(new ReadNext(replyTo));
    return Behaviors.same();
  }

  private boolean isBinary(int length) {
    return IntStream.range(0, Math.min(length, PROBE_BYTES)).anyMatch(i -> buffer[i] == 0);
  }

  private void finishFile() throws IOException {
    counts.endWord();
    files.remove();
    closeFile();
  }

  private Behavior<Command> closeFile() throws IOException {
    if (open.isPresent()) {
      open.get().close();
    }
    open = Optional.empty();
    return Behaviors.same();
  }
}
