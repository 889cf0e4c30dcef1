package io.rankmesh.examples.wordcount;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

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

  /** The files of a directory that count. In source code, keywords would be the most frequent. */
  private static final List<String> DOCUMENTS = List.of(".md", ".txt");

  private static final int BUFFER_CHARS = 256 * 1024;

  private final Path root;
  private final ActorRef<Command> self;
  private final Queue<Path> files = new ArrayDeque<>();
  private final WordCounts counts = new WordCounts();
  private final CharBuffer buffer = CharBuffer.allocate(BUFFER_CHARS);
  private Optional<Reader> open = Optional.empty();
  private WordCounts ofFile = new WordCounts();
  private int countedFiles;
  private int skippedFiles;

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
   * @param skipped the number of files that are not in UTF-8
   */
  record Share(Map<String, Long> counts, int files, long words, int skipped)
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
            String name = file.toString().toLowerCase(Locale.ROOT);
            boolean isDocument = file.equals(root) || DOCUMENTS.stream().anyMatch(name::endsWith);
            boolean isMine = Math.floorMod(name.hashCode(), where.worldSize()) == where.rank();
            if (isDocument && isMine && attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return onReadNext(replyTo);
  }

  private Behavior<Command> onReadNext(ActorRef<Share> replyTo) throws IOException {
    if (files.isEmpty()) {
      replyTo.tell(new Share(counts.byWord(), countedFiles, counts.total(), skippedFiles));
      return Behaviors.same();
    }
    try {
      if (open.isEmpty()) {
        open = Optional.of(Files.newBufferedReader(files.element()));
      }
      if (open.get().read(buffer.clear()) >= 0) {
        ofFile.read(buffer.flip());
      } else {
        ofFile.endWord();
        ofFile.byWord().forEach(counts::add);
        countedFiles++;
        finishFile();
      }
    } catch (NoSuchFileException deleted) {
      finishFile();
    } catch (CharacterCodingException notUtf8) {
      skippedFiles++;
      finishFile();
    }
    self.tell(new ReadNext(replyTo));
    return Behaviors.same();
  }

  private void finishFile() throws IOException {
    ofFile = new WordCounts();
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
