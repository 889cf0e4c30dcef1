package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.FinishedWorld.Outcome;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.http.IsolatedNode;
import io.rankmesh.testing.Waiting;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reports on a node that no recorder replies to. */
@Tag("faults")
class SilentRecorderTest {
  @Test
  @DisplayName("a view that refreshes itself does not wait for a silent recorder")
  void doesNotWaitForTheRequest() {
    try (IsolatedNode node = new IsolatedNode("mesh.client.control-plane-timeout = 1h")) {
      KnownWorld world = new KnownWorld(Scenes.UNHEALTHY, Optional.empty());

      assertThat(Waiting.get(world.usage(Mesh.get(node.system()))).ranks()).isEmpty();
    }
  }

  @Test
  @DisplayName("a command does not wait for a silent recorder until the request times out")
  void givesUpEarly() {
    String settings = "mesh.client { control-plane-timeout = 1h, inspect-timeout = 10ms }";
    try (IsolatedNode node = new IsolatedNode(settings)) {
      Mesh mesh = Mesh.get(node.system());
      KnownWorld world = new KnownWorld(Scenes.UNHEALTHY, Optional.empty());

      assertThat(Waiting.get(new OverviewReader(mesh, SnapshotFilter.all()).readUsage())).isEmpty();
      assertThat(Rendered.history(Waiting.get(world.history(mesh))).text())
          .endsWith("usage and timeline are unknown: the recorder does not reply");
    }
  }

  @Test
  @DisplayName("a finished world, which the page loads once, never lacks its outliers")
  void failsForAFinishedWorld() {
    try (IsolatedNode node = new IsolatedNode("mesh.client.control-plane-timeout = 50ms")) {
      FinishedWorld finished =
          new FinishedWorld(
              "1",
              Scenes.UNHEALTHY,
              Outcome.FAILED,
              List.of(),
              WorldProblems.none(),
              Instant.EPOCH,
              Instant.EPOCH);
      KnownWorld world = new KnownWorld(finished.last(), Optional.of(finished));

      Throwable failure = Waiting.get(world.usage(Mesh.get(node.system())).handle((usage, e) -> e));

      assertThat(failure).hasCauseInstanceOf(MeshException.class);
    }
  }

  @Test
  @DisplayName("if the request times out, a report lacks only the usage")
  void continuesWithoutUsage() {
    try (IsolatedNode node = new IsolatedNode("mesh.client.control-plane-timeout = 50ms")) {
      Mesh mesh = Mesh.get(node.system());
      Rendered state = Rendered.world(Scenes.UNHEALTHY);

      Rendered shown =
          Rendered.history(
              Waiting.get(new KnownWorld(Scenes.UNHEALTHY, Optional.empty()).history(mesh)));

      assertThat(Waiting.get(new OverviewReader(mesh, SnapshotFilter.all()).readUsage())).isEmpty();
      assertThat(shown.text()).startsWith(state.text()).contains("usage and timeline are unknown");
      assertThat(shown.jsonLine()).contains("\"timeline\":[],\"usage\":{}");
    }
  }
}
