package io.rankmesh.service;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import akka.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class ServiceSpecTest {
  private static ServiceSpec<String> index(String shape) {
    return ServiceSpec.of("index", shape, String.class, _ -> Behaviors.ignore());
  }

  @Test
  void replicasAreNoDimensionOfTheShape() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> index("shard=3,replica=2").withReplicas(2))
        .withMessageContainingAll("service index", "remove the dimension replica");
  }

  @Test
  void aRefusedNumberOrSizeNamesItsShard() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> index("shard=3").withReplicas(shard -> 2 - shard))
        .withMessageContainingAll("replicas", "was 0 for shard 2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> index("shard=3").withMemoryPerRank(shard -> shard == 1 ? -1 : 1))
        .withMessageContainingAll("memory", "was -1 for shard 1");
  }

  @Test
  void allShardsTogetherHaveAtMostTenThousandReplicas() {
    assertThatNoException().isThrownBy(() -> index("shard=5000").withReplicas(2));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> index("shard=5000").withReplicas(shard -> shard == 0 ? 3 : 2))
        .withMessageContaining("10001");
  }
}
