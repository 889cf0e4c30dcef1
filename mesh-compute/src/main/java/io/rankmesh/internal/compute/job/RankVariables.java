package io.rankmesh.internal.compute.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.WorldSlice;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.compute.checkpoint.CheckpointLocation;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests.NamedDigest;
import io.rankmesh.internal.compute.closure.Variable;
import io.rankmesh.internal.compute.closure.VariableReader;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.error.Throwables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Adds the variables that a function names to the provenance of its checkpoints. */
public final class RankVariables {
  private static final int MAX_ATTEMPTS = 3;

  private RankVariables() {}

  /** Returns the location with the values that the first running rank sees. */
  public static CompletableFuture<CheckpointLocation> addTo(
      CheckpointLocation location, List<Variable> variables, WorldSlice ranks) {
    if (variables.isEmpty()) {
      return CompletableFuture.completedFuture(location);
    }
    return read(new VariableReader(variables), ranks, MAX_ATTEMPTS)
        .thenApply(found -> {
          ProgramDigests known = location.provenance();
          Map<String, NamedDigest> values = new HashMap<>(known.values());
          for (int i = 0; i < found.length; i++) {
            long digest = found[i] == null ? 0 : Digests.of(found[i].getBytes(UTF_8));
            ProgramDigests.putInput(values, variables.get(i).toString(), digest);
          }
          return location.withProvenance(
              new ProgramDigests(known.inputs(), values, known.wholeJars()));
        });
  }

  private static CompletableFuture<String[]> read(
      VariableReader reader, WorldSlice ranks, int attempts) {
    CachedWorld world = ranks.unwrap(WorldClient.class).watch().state();
    int first =
        IntStream.range(0, ranks.slice().size())
            .filter(index -> world.rank(ranks.slice().baseRank(index)).isHealthy())
            .findFirst()
            .orElse(0);
    return Compute.on(ranks.at(first))
        .run(reader)
        .thenApply(results -> results.get(0))
        .exceptionallyCompose(failure ->
            attempts > 1 && Throwables.unwrap(failure) instanceof RankException
                ? read(reader, ranks, attempts - 1)
                : CompletableFuture.failedFuture(failure));
  }
}
