package io.rankmesh.internal.protocol.service;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A number for each shard of a service.
 *
 * @param values by shard, or a single one for all shards
 */
@JsonTypeName("per-shard")
public record PerShard(List<Long> values) {
  public PerShard {
    values = List.copyOf(values);
  }

  public static PerShard all(long value) {
    return new PerShard(List.of(value));
  }

  /** Calls the function once for each shard. */
  public static PerShard of(int shards, IntToLongFunction valueOfShard) {
    List<Long> values = IntStream.range(0, shards).mapToLong(valueOfShard).boxed().toList();
    return values.stream().allMatch(values.getFirst()::equals)
        ? all(values.getFirst())
        : new PerShard(values);
  }

  /** Combines the numbers that several nodes have for each shard; empty if there are none. */
  public static Optional<PerShard> combine(
      int shards, Stream<PerShard> all, LongBinaryOperator operator) {
    return all.distinct()
        .reduce((one, other) ->
            of(shards, shard -> operator.applyAsLong(one.get(shard), other.get(shard))));
  }

  public long get(int shard) {
    return values.get(values.size() == 1 ? 0 : shard);
  }

  public long max() {
    return Collections.max(values);
  }

  public long min() {
    return Collections.min(values);
  }

  public long sum(int shards) {
    return values.size() == 1 ? get(0) * shards : values.stream().mapToLong(value -> value).sum();
  }
}
