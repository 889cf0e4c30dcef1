package io.rankmesh.examples.wordcount;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.examples.wordcount.WordCounter.Command;
import io.rankmesh.examples.wordcount.WordCounter.Count;
import io.rankmesh.examples.wordcount.WordCounter.Params;
import io.rankmesh.examples.wordcount.WordCounter.Share;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.ValueMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Counts the words in text files. Each rank counts its share of the files. */
@CommandLine.Command(
    name = "word-count",
    description = "Counts the words in a file, or in the .md and .txt files of a directory.",
    showDefaultValues = true)
public final class WordCount implements Callable<Integer> {
  private static final Duration COUNT_TIMEOUT = Duration.ofHours(24);
  private static final int TOP = 5;

  @Parameters(paramLabel = "PATH", description = "A file or directory that all hosts can read.")
  private Path path;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  @Option(names = "--shape", description = "Shape of the world.")
  private String shape = "host=2,slot=2";

  @Option(names = "--procs", description = "Where the ranks run: ${COMPLETION-CANDIDATES}.")
  private Procs procs = Procs.shared;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private enum Procs {
    local,
    shared,
    jvm
  }

  /** The result, as printed with {@code --json}. */
  record Result(
      long words,
      int distinct,
      int ranks,
      int hosts,
      List<RankResult> procs,
      List<Word> top,
      long files,
      long skipped,
      long liveMs,
      long jobMs) {}

  /** The work of one rank. */
  record RankResult(int rank, String proc, long pid, int files, long words) {}

  /** A word and its number of occurrences. */
  record Word(String word, long count) {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new WordCount()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (!Files.exists(path)) {
      System.err.println(path + ": no such file or directory");
      return ExitCode.USAGE;
    }
    WorldSpec local = WorldSpec.named("wordcount").withShape(shape);
    WorldSpec spec =
        switch (procs) {
          case local -> local;
          case shared -> local.withSharedJvms();
          case jvm -> local.withJvmProcs();
        };
    try (Mesh mesh = Mesh.connect()) {
      long start = System.nanoTime();
      World world = mesh.createWorld(spec).join();
      System.err.println(world + " is live");
      Result result = count(world, path.toRealPath(), start);
      world.stop().join();
      System.out.println(json ? new ObjectMapper().writeValueAsString(result) : text(result));
      return ExitCode.OK;
    } catch (CompletionException failure) {
      System.err.println(requireNonNull(failure.getCause()).getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  private static Result count(World world, Path root, long start) {
    long live = System.nanoTime();
    ActorMesh<Command> counters =
        world.spawn("counter", WordCounter.TYPE, new Params(root.toUri())).join();
    ValueMesh<Share> shares =
        counters
            .ask(Share.class, Count::new)
            .withTimeout(COUNT_TIMEOUT)
            .gather()
            .join()
            .valuesOrThrow();
    WordCounts counts = merge(shares);
    long end = System.nanoTime();
    Shape shape = world.shape();
    return new Result(
        counts.total(),
        counts.distinct(),
        shape.size(),
        shape.dimensions().get(0).size(),
        IntStream.range(0, shape.size())
            .mapToObj(rank -> rankResult(world, rank, shares.get(rank)))
            .toList(),
        counts.top(TOP).stream().map(top -> new Word(top.getKey(), top.getValue())).toList(),
        sum(shares, Share::files),
        sum(shares, Share::skipped),
        Duration.ofNanos(live - start).toMillis(),
        Duration.ofNanos(end - live).toMillis());
  }

  private static RankResult rankResult(World world, int rank, Share share) {
    var proc = world.procs().get(rank);
    return new RankResult(rank, proc.proc().toString(), proc.pid(), share.files(), share.words());
  }

  private static WordCounts merge(ValueMesh<Share> shares) {
    WordCounts all = new WordCounts();
    shares.values().forEach(share -> share.counts().forEach(all::add));
    return all;
  }

  private static long sum(ValueMesh<Share> shares, ToLongFunction<Share> number) {
    return shares.values().stream().mapToLong(number).sum();
  }

  private static String text(Result result) {
    StringBuilder text = new StringBuilder("Each rank has counted its share of the documents:\n");
    text.append("  RANK      PID  FILES      WORDS\n");
    for (RankResult rank : result.procs()) {
      text.append(line("  %4d %8d %6d %,10d", rank.rank(), rank.pid(), rank.files(), rank.words()));
    }
    text.append(line("   all %15d %,10d", result.files(), result.words()));
    if (result.skipped() > 0) {
      text.append(
          line("Files that were skipped, because they are not in UTF-8: %d", result.skipped()));
    }
    if (result.files() == 0) {
      return text
          + "No document was found. Name a text file, or a directory with .md or .txt files.";
    }
    text.append(line("The most frequent of %,d different words:", result.distinct()));
    result.top().forEach(top -> text.append(line("  %,10d  %s", top.count(), top.word())));
    return text.toString().stripTrailing();
  }

  private static String line(String format, Object... values) {
    return String.format(Locale.ROOT, format + "\n", values);
  }
}
