package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** An application's cluster loses its control plane with all stores, while its hosts survive. */
@Tag("faults")
class NewMeshTest {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
      akka.cluster.failure-detector.acceptable-heartbeat-pause = 11s
      akka.cluster.split-brain-resolver {
        stable-after = 3s
        down-all-when-unstable = off
        active-strategy = keep-oldest
        keep-oldest.down-if-alone = off
      }
      akka.cluster.jmx.enabled = off
      akka.remote.artery.advanced.test-mode = on
      mesh.client.grace-period = 1s
      mesh.host.advanced.exit-timeout = 1s
      mesh.system.advanced.host-report-interval = 200ms
      """;

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();
  private final Logger log = (Logger) LoggerFactory.getLogger("io.rankmesh");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Set<Integer> running = ConcurrentHashMap.newKeySet();
  private final Queue<Integer> starts = new ConcurrentLinkedQueue<>();
  private final Queue<Integer> overlaps = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** Asks for the member's rank. A blocking request then holds its thread, even if interrupted. */
  record Request(boolean blocks, ActorRef<Integer> replyTo) implements MeshSerializable {}

  @AfterEach
  void stop() {
    released.complete(null);
    log.detachAppender(logged);
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("SA-29, HA-37: hosts stop their old ranks before a service starts in the new mesh")
  void hostsServeTheNewMesh() {
    List<ActorSystem<Void>> hosts = List.of(start(MeshRoles.HOST), start(MeshRoles.HOST));
    ActorSystem<Void> lost = start(MeshRoles.SYSTEM);
    Nodes.join(hosts.get(0), hosts.get(1), lost);
    Mesh mesh = Mesh.get(hosts.get(0));
    ActorMesh<Request> index = service(hosts.get(0));
    service(hosts.get(1));
    get(index.ask(Integer.class, to -> new Request(false, to)).barrier());
    World old = get(mesh.createWorld(onBothHosts()));
    get(index.at(0).ask(Integer.class, to -> new Request(true, to)).one());
    SystemSnapshot before = get(mesh.snapshot(SnapshotFilter.all()));
    starts.clear();
    logged.start();
    log.addAppender(logged);

    lost.terminate();
    Waiting.until("the removal", () -> Cluster.get(hosts.get(0)).state().members().size() == 2);
    Nodes.joinTo(Nodes.address(hosts.get(0)), start(MeshRoles.SYSTEM));

    Waiting.untilAsserted(() -> assertThat(running).containsExactly(0));
    assertThatThrownBy(() -> get(old.exits()))
        .hasMessageContaining("a new or restored mesh has replaced its mesh");
    World next = get(mesh.createWorld(onBothHosts()));
    assertThat(next.procs())
        .noneMatch(proc ->
            old.procs().stream().anyMatch(it -> it.incarnation().equals(proc.incarnation())));
    assertThat(starts).as("the starts while an old member runs").isEmpty();

    released.complete(null);

    Waiting.untilAsserted(() -> assertThat(starts).containsExactlyInAnyOrder(0, 1));
    get(index.ask(Integer.class, to -> new Request(false, to)).barrier());
    SystemSnapshot after = get(mesh.snapshot(SnapshotFilter.all()));
    log.detachAppender(logged);
    assertThat(overlaps).isEmpty();
    assertThat(after.executionId()).isNotEqualTo(before.executionId());

    assertThat(hosts).noneMatch(host -> host.getWhenTerminated().toCompletableFuture().isDone());
    assertThat(List.copyOf(logged.list))
        .filteredOn(event -> event.getLevel().equals(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(
            text -> text.contains(before.executionId()) && text.contains(after.executionId()))
        .hasSameSizeAs(hosts);
  }

  @Test
  @DisplayName("SA-29: a new mesh waits for the lease of a host that was removed before it began")
  void waitsForARemovedHost() {
    ActorSystem<Void> witness = start(MeshRoles.HOST);
    ActorSystem<Void> removed = start(MeshRoles.HOST, MeshRoles.SYSTEM);
    Nodes.join(witness, removed);
    get(service(removed).ask(Integer.class, to -> new Request(false, to)).barrier());
    starts.clear();

    Network.disconnect(witness, removed.address());
    Cluster.get(witness).down(removed.address());
    Waiting.until("the removal", () -> Cluster.get(witness).state().members().size() == 1);
    service(witness);
    Nodes.joinTo(Nodes.address(witness), start(MeshRoles.SYSTEM));

    Waiting.until("a start", () -> !starts.isEmpty());
    assertThat(Leases.get(witness).timeOfDownedHosts()).isZero();
    assertThat(overlaps).isEmpty();
  }

  private static WorldSpec onBothHosts() {
    return WorldSpec.named("train").withShape("host=2").withProcsPerHost(1).withLocalProcs();
  }

  private ActorSystem<Void> start(String... roles) {
    Config config =
        ConfigFactory.parseMap(Map.of("akka.cluster.roles", List.of(roles)))
            .withFallback(ConfigFactory.parseString(SETTINGS))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    nodes.add(node);
    return node;
  }

  private ActorMesh<Request> service(ActorSystem<Void> node) {
    return Mesh.get(node).service("index", "part=2", Request.class, spawn -> member(spawn.rank()));
  }

  private Behavior<Request> member(int rank) {
    starts.add(rank);
    if (!running.add(rank)) {
      overlaps.add(rank);
    }
    return Behaviors.receive(Request.class)
        .onMessage(
            Request.class,
            request -> {
              request.replyTo().tell(rank);
              if (request.blocks()) {
                released.join();
              }
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            stopped -> {
              running.remove(rank);
              return Behaviors.same();
            })
        .build();
  }
}
