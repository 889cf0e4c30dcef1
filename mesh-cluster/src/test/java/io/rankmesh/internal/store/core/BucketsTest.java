package io.rankmesh.internal.store.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.topology.WorldId;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class BucketsTest {
  @Test
  @DisplayName("SY-15: each version stores a world in the same bucket")
  void theHashIsFrozen() {
    assertThat(Stream.of("sleepers", "train", "index").map(WorldId::new).map(Buckets::indexOf))
        .as("the buckets of three worlds. Keep the hash, or an upgrade would store a world twice")
        .containsExactly(15, 8, 2);
  }
}
