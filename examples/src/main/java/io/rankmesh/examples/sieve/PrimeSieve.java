package io.rankmesh.examples.sieve;

import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.examples.sieve.Sieve.Candidate;
import io.rankmesh.examples.sieve.Sieve.Command;
import io.rankmesh.examples.sieve.Sieve.GetPrimes;
import io.rankmesh.examples.sieve.Sieve.Params;
import io.rankmesh.examples.sieve.Sieve.Primes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** Finds the first primes with a chain of actors on the ranks of a world. */
@CommandLine.Command(
    name = "prime-sieve",
    description =
        "Finds the first N primes with a chain of N actors. Each actor holds one prime, drops its"
            + " multiples, and forwards all other numbers to the next actor.",
    showDefaultValues = true)
public final class PrimeSieve implements Callable<Integer> {
  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  private boolean help;

  @Option(names = "--shape", description = "Shape of the world.")
  private String shape = "host=2,slot=2";

  @Option(names = "--local", description = "Run the ranks inside the JVMs of their hosts.")
  private boolean local;

  @Option(names = "--primes", paramLabel = "N", description = "Number of primes to find.")
  private int count = 25;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new PrimeSieve()).execute(arguments));
  }

  @Override
  public Integer call() {
    WorldSpec spec = WorldSpec.named("sieve").shape(shape);
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(local ? spec.local() : spec.jvm()).join();
      List<Integer> primes = findPrimes(world, count);
      int stopped = world.stop().join().actorsStopped().size();
      System.out.println(primes);
      System.out.printf(
          "RESULT primes=%d last=%d ranks=%d stopped=%d%n",
          primes.size(), primes.get(primes.size() - 1), world.shape().size(), stopped);
      return ExitCode.OK;
    } catch (CompletionException failure) {
      System.err.println(failure.getCause().getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /** Returns the first {@code count} primes. The chain of actors keeps running. */
  static List<Integer> findPrimes(World world, int count) {
    ActorMesh<Command> first =
        world.at(0).spawn("sieve2", Sieve.TYPE, new Params(List.of(2), count)).join();
    for (int number = 3; number <= upperBound(count); number++) {
      first.cast(new Candidate(number));
    }
    return first.ask(Primes.class, GetPrimes::new).one().join().primes();
  }

  /** For n of 6 or more, the n-th prime is less than n (ln n + ln ln n). */
  private static int upperBound(int count) {
    int n = Math.max(count, 6);
    return (int) Math.ceil(n * (Math.log(n) + Math.log(Math.log(n))));
  }
}
