package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Services with a preparation, on nodes that join and leave. */
class PreparedServiceTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final TestMesh mesh = TestMesh.start();
  private final ActorSystem<?> first = mesh.system();
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  record Query(boolean isBad, ActorRef<String> replyTo) implements MeshSerializable {}

  @AfterEach
  void stop() {
    mesh.close();
  }

  private ActorMesh<Query> declare(
      ActorSystem<?> node, String name, Duration leaveTimeout, Callable<?> work) {
    Preparation<AutoCloseable> load =
        Preparation.of(
            at -> {
              steps.add("load " + name);
              work.call();
              return () -> steps.add("close " + name);
            },
            leaveTimeout);
    return Mesh.get(node)
        .service(
            ServiceSpec.of(
                "index",
                "part=1",
                Query.class,
                load,
                (spawn, value) ->
                    Behaviors.receive(Query.class)
                        .onMessage(
                            Query.class,
                            query -> {
                              if (query.isBad()) {
                                throw new IllegalArgumentException("malformed");
                              }
                              query.replyTo().tell(name);
                              return Behaviors.same();
                            })
                        .onSignal(
                            PostStop.class,
                            signal -> {
                              steps.add("stop " + name);
                              return Behaviors.same();
                            })
                        .build()));
  }

  private static CompletableFuture<String> ask(ActorMesh<Query> index) {
    return index.ask(String.class, replyTo -> new Query(false, replyTo)).one();
  }

  private static void awaitReady(ActorSystem<?> node) {
    Waiting.until("readiness", Mesh.get(node)::isReady);
  }

  private ActorSystem<?> joinNewVersion() {
    return mesh.join(ConfigFactory.parseString("akka.cluster.app-version = 2.0.0"));
  }

  @Test
  @DisplayName(
      "HA-39: a member that throws leaves its value to the next, and the node closes it at last")
  void aFirstNodeLoadsOnceAndBecomesReadyAlone() {
    ActorMesh<Query> index = declare(first, "old", LONG, gate::get);
    CompletableFuture<String> early = ask(index);
    Waiting.untilAsserted(
        () -> assertThat(get(index.status()).toString()).contains("Initializing"));
    assertThat(Mesh.get(first).isReady()).isFalse();

    gate.complete("");
    assertThat(get(early)).isEqualTo("old");
    awaitReady(first);
    index.cast(new Query(true, first.ignoreRef()));
    get(ask(index));
    mesh.leave(first);

    assertThat(steps).containsOnlyOnce("load old", "close old").endsWith("stop old", "close old");
  }

  @Test
  @DisplayName("SA-32: a leaving node serves until another one has prepared its rank")
  void aLeavingNodeWaits() {
    declare(first, "old", LONG, () -> "");
    awaitReady(first);
    ActorSystem<?> second = mesh.join();
    ActorMesh<Query> index = declare(second, "new", LONG, gate::get);
    awaitReady(second);

    CompletableFuture<?> left =
        CompletableFuture.runAsync(() -> mesh.leave(first), Background.OWN_THREAD);
    Waiting.until("the preparation", () -> steps.contains("load new"));
    assertThat(get(ask(index))).isEqualTo("old");
    assertThat(Mesh.get(first).isReady()).isFalse();
    gate.complete("");
    get(left);

    assertThat(get(ask(index))).isEqualTo("new");
    assertThat(steps).containsExactly("load old", "load new", "stop old", "close old");
  }

  @Test
  void aNodeLeavesWhenItsTimeIsUpAndThePreparationContinues() {
    declare(first, "old", Duration.ofMillis(1), () -> "");
    awaitReady(first);
    ActorMesh<Query> index = declare(joinNewVersion(), "new", LONG, gate::get);
    Waiting.until("the preparation", () -> steps.contains("load new"));

    mesh.leave(first);
    gate.complete("");

    assertThat(get(ask(index))).isEqualTo("new");
    assertThat(steps).containsOnlyOnce("load new");
  }

  @Test
  @DisplayName("SA-34: a release that can't load never becomes ready, and stops no member")
  void aBrokenReleaseStalls() {
    declare(first, "old", LONG, () -> "");
    awaitReady(first);
    ActorSystem<?> broken = joinNewVersion();

    ActorMesh<Query> index =
        declare(
            broken,
            "new",
            LONG,
            () -> {
              throw new IOException("disk full");
            });

    Waiting.untilAsserted(() ->
        assertThat(
                get(mesh.mesh().snapshot(SnapshotFilter.all()))
                    .worlds()
                    .get(0)
                    .problems()
                    .toString())
            .contains("disk full"));
    assertThat(get(ask(index))).isEqualTo("old");
    assertThat(Mesh.get(broken).isReady()).isFalse();
    mesh.leave(broken);
    assertThat(steps).doesNotContain("stop old");
  }

  @Test
  void theGuidesServiceKeepsItsWritesInAnUpdate() {
    List<String> log = new CopyOnWriteArrayList<>();
    Catalog.init(first, log);
    awaitReady(first);
    ActorSystem<?> next = joinNewVersion();
    ActorMesh<Catalog.Add> catalog = Catalog.init(next, log);
    Map<Integer, Integer> counts = new HashMap<>();

    Waiting.until(
        "readiness",
        () -> {
          boolean isReady = Mesh.get(next).isReady();
          String item = "item" + log.size();
          int stored =
              get(catalog.forKey(item).ask(Integer.class, to -> new Catalog.Add(item, to)).one());
          assertThat(stored).isEqualTo(counts.merge(Shape.of(6).rankOfKey(item), 1, Integer::sum));
          return isReady;
        });
  }
}
