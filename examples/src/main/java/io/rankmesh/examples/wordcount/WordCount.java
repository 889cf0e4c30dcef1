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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    description = "Counts the words in text files, like `wc -w` in the C locale.",
    showDefaultValues = true)
public final class WordCount implements Callable<Integer> {
  private static final Duration COUNT_TIMEOUT = Duration.ofHours(24);
  private static final int TOP = 10;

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
      long bytes,
      long skippedBinary,
      long skippedSpecial,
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
        counts.top(TOP).stream()
            .map(top -> new Word(decoded(top.getKey()), top.getValue()))
            .toList(),
        sum(shares, Share::files),
        sum(shares, Share::bytes),
        sum(shares, Share::skippedBinary),
        sum(shares, Share::skippedSpecial),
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

  /** Decodes a word, which holds one byte per char. Nearly all text is UTF-8. */
  private static String decoded(String word) {
    return new String(word.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  private static String text(Result result) {
    StringBuilder text = new StringBuilder("\nRANK  PROC            PID  FILES      WORDS\n");
    for (RankResult rank : result.procs()) {
      text.append(
          "%4d  %-12s %6d %6d %10d%n"
              .formatted(rank.rank(), rank.proc(), rank.pid(), rank.files(), rank.words()));
    }
    text.append("\n     COUNT  WORD\n");
    result.top().forEach(top -> text.append("%10d  %s%n".formatted(top.count(), top.word())));
    return text.append(
            """

            text files: %d, bytes: %d; skipped binary files: %d, links and special files: %d
            live %.2f s, job %.2f s
            RESULT words=%d distinct=%d ranks=%d hosts=%d\
            """
                .formatted(
                    result.files(),
                    result.bytes(),
                    result.skippedBinary(),
                    result.skippedSpecial(),
                    result.liveMs() / 1000.0,
                    result.jobMs() / 1000.0,
                    result.words(),
                    result.distinct(),
                    result.ranks(),
                    result.hosts()))
        .toString();
  }
}
