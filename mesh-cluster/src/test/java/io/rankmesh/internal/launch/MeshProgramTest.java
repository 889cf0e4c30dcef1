package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MeshProgramTest {
  /** Programs block, and the common pool may have a single thread. */
  private static final Executor NEW_THREAD = task -> new Thread(task).start();

  /** Hosts need it too: while no node is up, the one with the lowest address is the leader. */
  private static final Config TWO_HOSTS =
      ConfigFactory.parseString("akka.cluster.role.mesh-host.min-nr-of-members = 2")
          .withFallback(ConfigFactory.defaultApplication());

  private final int port = ReservedPorts.next();

  /** A cluster that admits no node as long as it has a single host. */
  private final ActorSystem<Void> cluster =
      ActorSystem.create(
          Behaviors.empty(),
          Addresses.SYSTEM_NAME,
          NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress("127.0.0.1", 0).over(TWO_HOSTS));

  @AfterEach
  void stop() {
    cluster.terminate();
    Waiting.get(cluster.getWhenTerminated());
  }

  @Test
  @Tag("faults")
  @DisplayName("SY-8: a node that is removed before it was up restarts")
  void startsAgainIfItIsRemovedBeforeItWasUp() {
    Cluster view = Cluster.get(cluster);
    Mesh mesh = Mesh.get(cluster);
    view.manager().tell(Join.create(view.selfMember().address()));
    List<ActorSystem<?>> starts = new CopyOnWriteArrayList<>();
    CompletableFuture<Integer> removed = runHost(starts);
    Waiting.until("the host joins", () -> host().isPresent());

    view.manager().tell(new Down(host().orElseThrow().address()));

    Waiting.until("another start", () -> starts.size() == 2);
    CompletableFuture<Integer> other = runHost(new ArrayList<>());
    Waiting.until("both hosts", () -> idleHosts(mesh) == 2);
    Waiting.get(mesh.admin().shutdown());
    assertThat(Waiting.get(removed)).isZero();
    assertThat(Waiting.get(other)).isZero();
  }

  @Test
  @DisplayName("SY-8: a node that restarts waits until its port is free")
  void waitsForItsPort() throws IOException {
    ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    Config config =
        NodeConfig.withRoles(MeshRoles.HOST).withAddress("127.0.0.1", socket.getLocalPort()).load();
    Instant latest = AwakeClock.instant().plus(Duration.ofHours(1));

    CompletableFuture<ActorSystem<Void>> start =
        CompletableFuture.supplyAsync(
            () -> MeshProgram.start("host", "mesh", config, latest), NEW_THREAD);

    Waiting.until("the wait for the port", MeshProgramTest::isWaitingForPort);
    socket.close();
    ActorSystem<Void> system = Waiting.get(start);
    system.terminate();
    Waiting.get(system.getWhenTerminated());
  }

  private static boolean isWaitingForPort() {
    return Thread.getAllStackTraces().values().stream()
        .anyMatch(stack ->
            stack.length > 2
                && stack[1].getMethodName().equals("parkNanos")
                && stack[2].getClassName().equals(MeshProgram.class.getName()));
  }

  private CompletableFuture<Integer> runHost(List<ActorSystem<?>> starts) {
    Config host =
        NodeConfig.withRoles(MeshRoles.HOST)
            .withAddress("127.0.0.1", 0)
            .withSeeds(List.of(Cluster.get(cluster).selfMember().address().toString()))
            .over(TWO_HOSTS);
    return CompletableFuture.supplyAsync(
        () -> MeshProgram.run("host", host, starts::add), NEW_THREAD);
  }

  private static int idleHosts(Mesh mesh) {
    return Waiting.get(mesh.snapshot(SnapshotFilter.all())).idleHosts().size();
  }

  private Optional<Member> host() {
    return StreamSupport.stream(Cluster.get(cluster).state().getMembers().spliterator(), false)
        .filter(member -> member.hasRole(MeshRoles.HOST))
        .findFirst();
  }
}
