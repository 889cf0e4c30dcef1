package io.rankmesh.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.http.IsolatedNode;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The binder in an application's own registry. */
@MeshTest(hosts = 2)
class MeshMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final TestMesh mesh;
  private final ActorSystem<?> system;

  MeshMetricsTest(TestMesh mesh) {
    this.mesh = mesh;
    this.system = mesh.system();
  }

  @Test
  void pollsAsDocumented() {
    MeshMetrics metrics = MeshMetrics.polling(Mesh.get(system), Duration.ofSeconds(15));
    metrics.bindTo(registry);

    Waiting.untilAsserted(() ->
        assertThat(registry.find("mesh.control.plane.up").gauges())
            .extracting(Gauge::value)
            .containsExactly(1.0));
    metrics.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  @Tag("slow")
  @DisplayName("the meters of a world follow its state, and disappear with it")
  void followsAWorld() {
    try (MeshMetrics metrics = MeshMetrics.polling(Mesh.get(system), Duration.ofSeconds(1))) {
      metrics.bindTo(registry);
      Waiting.get(metrics.refresh()); // has subscribed to the events that it counts
      World world =
          mesh.world(
              WorldSpec.named("bound").withShape("slot=2").withProcsPerHost(2).withRespawn());

      mesh.kill(world, 1);

      Waiting.untilAsserted(() -> {
        assertThat(registry.find("mesh.rank.restarts").tag("world", "bound").functionCounters())
            .singleElement()
            .satisfies(restarts -> assertThat(restarts.count()).isEqualTo(1));
        assertThat(registry.find("mesh.world.ranks").tags("world", "bound").gauges())
            .extracting(Gauge::value)
            .containsExactly(2.0);
      });

      Waiting.get(world.stop());

      Waiting.untilAsserted(() ->
          assertThat(registry.getMeters())
              .noneMatch(meter -> "bound".equals(meter.getId().getTag("world"))));
    }
  }

  @Test
  @DisplayName("meters report the latest refresh and its age")
  void reportsItsAge() {
    try (MeshMetrics metrics = MeshMetrics.onDemand(Mesh.get(system))) {
      metrics.bindTo(registry);
      Gauge age = registry.get("mesh.refresh.age").gauge();
      assertThat(registry.getMeters()).containsExactly(age);

      Waiting.get(metrics.refresh());

      double before = age.value();
      Waiting.until("a higher age", () -> age.value() > before);
      assertThat(registry.get("mesh.hosts").gauges()).hasSize(3);
    }
  }

  @Test
  @DisplayName("gauges that a refresh cannot read are removed instead of going stale")
  void removesGaugesThatItCannotRead() {
    BoundMeters meters = new BoundMeters(registry, () -> 0);
    meters.update(Map.of(Metric.CONTROL_PLANE_EPOCH.with(), 3.0));
    assertThat(registry.get("mesh.control.plane.epoch").gauge().value()).isEqualTo(3);

    meters.update(Map.of());

    assertThat(registry.find("mesh.control.plane.epoch").gauges()).isEmpty();
  }

  @Test
  @DisplayName("without a control plane, no gauge describes the mesh")
  void reportsAnUnresponsiveControlPlane() {
    try (IsolatedNode node = new IsolatedNode("mesh.metrics.timeout = 50ms");
        MeshMetrics metrics = MeshMetrics.onDemand(Mesh.get(node.system()))) {
      metrics.bindTo(registry);

      Waiting.get(metrics.refresh());

      assertThat(registry.get("mesh.control.plane.up").gauge().value()).isZero();
      assertThat(registry.getMeters())
          .filteredOn(Gauge.class::isInstance)
          .extracting(meter -> meter.getId().getName())
          .containsExactlyInAnyOrder("mesh.control.plane.up", "mesh.refresh.age");
    }
  }
}
