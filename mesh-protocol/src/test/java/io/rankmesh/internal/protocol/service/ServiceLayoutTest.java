package io.rankmesh.internal.protocol.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.topology.Point;
import io.rankmesh.topology.Shape;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceLayoutTest {
  @ParameterizedTest
  @ValueSource(strings = {"a=1", "a=4", "a=2,b=4,c=2"})
  void aMemberFindsTheSameShardAsItsCallers(String dimensions) {
    ServiceLayout layout = ServiceLayout.of(Shape.parse(dimensions));
    ShardMap map = ShardMap.of(layout, Optional.of(PerShard.all(3)));

    for (int rank = 0; rank < map.size(); rank++) {
      Point inWorld = map.worldShape().point(rank);
      Point shard = inWorld.without("replica");
      assertThat(layout.shape().point(layout.shardOf(rank))).isEqualTo(shard);
      assertThat(map.ranksOf(shard.rank()))
          .hasSize(3)
          .element(inWorld.coordinate("replica"))
          .isEqualTo(rank);
    }
    assertThat(ServiceLayout.of(map.worldShape(), map.worldLabels())).isEqualTo(layout);
  }

  @Test
  void aPointKeepsItsOtherCoordinates() {
    Shape shape = Shape.parse("a=2,r=3,b=4");

    assertThat(shape.point(shape.rank(1, 2, 3)).without("r")).hasToString("a=1,b=3");
    assertThatThrownBy(() -> shape.point(0).without("x")).hasMessageContaining("no dimension x");
  }

  @Test
  void withoutReplicasEachRankIsAShard() {
    ServiceLayout layout = ServiceLayout.of(Shape.parse("a=2,b=3"));

    assertThat(layout.shardOf(4)).isEqualTo(4);
    assertThat(ShardMap.of(layout, Optional.empty()).ranksOf(4)).containsExactly(4);
  }
}
