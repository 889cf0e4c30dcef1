package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.service.MemberState;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ServiceStatus.Replica;
import io.rankmesh.service.ServiceStatus.Shard;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.testing.Documentation;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ServiceTextTest {
  private static final ServiceNode A = node(1, "a", Optional.empty());
  private static final ServiceNode B = node(2, "b", Optional.empty());
  private static final List<Shard> SHARDS =
      List.of(
          shard(0, ShardHealth.COMPLETE, serving(0, A), serving(3, B)),
          shard(1, ShardHealth.UNDER_REPLICATED, serving(1, A), withoutRoom(4)),
          shard(2, ShardHealth.UNDER_REPLICATED, serving(2, B), withoutRoom(5)));

  private static Shard shard(int index, ShardHealth health, Replica... replicas) {
    return new Shard(
        index, health, /* wantedReplicas= */ 2, /* isOverridden= */ false, List.of(replicas));
  }

  private static ServiceNode node(int number, String zone, Optional<WaitReason> whyNotReady) {
    return new ServiceNode(
        "akka://shop@10.0.0.%s:2551".formatted(number),
        Optional.of(zone),
        "1.0.0",
        10L << 30,
        /* declaredReplicas= */ Optional.of(6),
        24L << 30,
        20L << 30,
        whyNotReady);
  }

  private static Replica serving(int rank, ServiceNode on) {
    return new Replica(
        rank / 3, rank, MemberState.SERVING, Optional.of(on.node()), on.zone(), Optional.empty());
  }

  private static Replica withoutRoom(int rank) {
    return new Replica(
        rank / 3,
        rank,
        MemberState.MISSING,
        Optional.empty(),
        Optional.empty(),
        Optional.of(WaitReason.NO_ROOM));
  }

  @Test
  @DisplayName("SA-36: the guide shows the real listing of shards, nodes and reasons")
  void theGuideShowsTheRealListing() {
    assertThat(Documentation.blocks("docs/how-to/run-a-service.md", "text"))
        .map(String::strip)
        .containsExactly(ServiceText.of(new ServiceStatus(SHARDS, List.of(A, B))).strip());
  }

  @Test
  void saysWhyANodeIsNotReady() {
    ServiceNode stalled = node(3, "c", Optional.of(WaitReason.FAILED_START));

    assertThat(ServiceText.of(new ServiceStatus(SHARDS, List.of(stalled))))
        .contains(WaitReason.FAILED_START.explanation(Optional.empty()));
  }

  @Test
  void namesTheShardsWhoseNumbersAreSet() {
    List<Shard> shards =
        IntStream.range(0, 4)
            .mapToObj(index ->
                new Shard(
                    index,
                    ShardHealth.DOWN,
                    /* wantedReplicas= */ index == 3 ? 1 : 4,
                    /* isOverridden= */ index > 0,
                    List.of()))
            .toList();

    assertThat(ServiceText.of(new ServiceStatus(shards, List.of(A))))
        .contains("shard 3: set to 1 replica,", "shards 1-2: set to 4 replicas,")
        .doesNotContain("shard 0");
  }
}
