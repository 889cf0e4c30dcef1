package io.rankmesh.internal.store;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshException;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.protocol.WorldRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only control plane node, which ends and starts again with the same directory. */
class DiskStoreTest {
  @TempDir private Path directory;

  @Test
  @DisplayName("SA-19: the only control-plane node finds its worlds when it is started again")
  void theWorldsSurvive() {
    WorldRecord train = Records.world("train", 2);
    StoredState first;
    try (Node node = new Node(directory)) {
      first = get(node.store().takeOver());
      get(node.store().save(first.epoch(), List.of(train)));
    }
    try (Node node = new Node(directory)) {
      StoredState second = get(node.store(Duration.ofDays(-1)).takeOver());

      assertThat(second.worlds()).containsExactly(train);
      assertThat(second.executionId()).isEqualTo(first.executionId());
      assertThat(second.epoch()).as("also if the clock went back").isGreaterThan(first.epoch());
    }
  }

  @Test
  @DisplayName("SA-17: after the end of the system, the same directory starts a new one")
  void aNewSystemStartsAfterTheEnd() {
    StoredState first;
    try (Node node = new Node(directory)) {
      first = get(node.store().takeOver());
      get(node.store().save(first.epoch(), List.of(Records.world("train", 2))));
      get(node.store().end());
    }
    for (int start = 0; start < 2; start++) {
      try (Node node = new Node(directory)) {
        assertThat(get(node.replicas().readHere(LeadershipTerm.NAME)))
            .hasValueSatisfying(term -> assertThat(term.ended()).isFalse());
        StoredState next = get(node.store().takeOver());
        assertThat(next.worlds()).isEmpty();
        assertThat(next.executionId()).isNotEqualTo(first.executionId());
        assertThat(next.epoch()).isGreaterThan(first.epoch());
      }
    }
  }

  @Test
  @DisplayName("SA-19: a node does not start with a file that it can't read")
  void anUnreadableFileIsRefused() throws IOException {
    StoreDirectory foreign =
        StoreDirectory.open(directory, StoredData.names(), new MeshVersion("0.2.0", 1));
    foreign.put(LeadershipTerm.NAME.id(), new byte[] {1, 2, 3});
    foreign.flush();
    foreign.close();

    assertThatThrownBy(() -> new Node(directory))
        .isInstanceOf(MeshException.class)
        .hasMessageStartingWith("store " + directory.resolve("mesh-term") + ": this version can't");
  }

  /** A control plane node with its own ActorSystem, without a control plane. */
  private record Node(ActorSystem<Void> system, Replicas replicas) implements AutoCloseable {
    Node(Path directory) {
      this(start(directory));
    }

    private Node(ActorSystem<Void> system) {
      this(system, replicas(system));
      Cluster cluster = Cluster.get(system);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    }

    private static ActorSystem<Void> start(Path directory) {
      Config settings =
          ConfigFactory.parseMap(
                  Map.of(
                      "mesh.store.directory",
                      directory.toString(),
                      "mesh.store.advanced.host-copies",
                      0))
              .withFallback(ConfigFactory.defaultApplication());
      Config config =
          NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress("127.0.0.1", 0).over(settings);
      return ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM_NAME, config);
    }

    private static Replicas replicas(ActorSystem<Void> system) {
      ControlPlaneMembers members = new ControlPlaneMembers(system, Duration.ofDays(1));
      try {
        return new Replicas(system, StoreSettings.from(system.settings().config()), members);
      } catch (MeshException e) {
        stop(system);
        throw e;
      }
    }

    DistributedWorldStore store() {
      return store(Duration.ZERO);
    }

    DistributedWorldStore store(Duration clockOffset) {
      InstantSource clock = () -> Instant.now().plus(clockOffset);
      StoreSettings settings = StoreSettings.from(system.settings().config());
      return new DistributedWorldStore(
          replicas,
          system.systemActorOf(
              RecordCopier.create(settings), "copier-" + UUID.randomUUID(), Props.empty()),
          settings,
          clock);
    }

    private static void stop(ActorSystem<?> system) {
      system.terminate();
      get(system.getWhenTerminated());
    }

    @Override
    public void close() {
      stop(system);
    }
  }
}
