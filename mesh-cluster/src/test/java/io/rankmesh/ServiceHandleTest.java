package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The handles of nodes that run no member of a service. */
class ServiceHandleTest {
  @AutoClose private static LocalMesh local;

  @AutoClose private final Outside outside = new Outside();

  /** The members that have handled a query, as {@code shard/replica}. */
  private final List<String> asked = new CopyOnWriteArrayList<>();

  record Query(ActorRef<Integer> replyTo) implements MeshSerializable {}

  @BeforeAll
  static void start() {
    local = LocalMesh.start(/* hosts= */ 2, ConfigFactory.empty());
  }

  /** Declares no replicas for the number 0. */
  private ServiceSpec<Query> spec(String name, int replicas) {
    ServiceSpec<Query> spec =
        ServiceSpec.of(
            name,
            "shard=2",
            Query.class,
            spawn ->
                Behaviors.receiveMessage(query -> {
                  asked.add(spawn.rank() + "/" + spawn.replica());
                  query.replyTo().tell(spawn.rank());
                  return Behaviors.same();
                }));
    return replicas == 0 ? spec : spec.withReplicas(replicas);
  }

  private void runWithTwoReplicas(String name) {
    List<ActorMesh<Query>> handles =
        local.hosts().stream().map(host -> Mesh.get(host).service(spec(name, 2))).toList();
    Waiting.until(
        "all replicas",
        () ->
            get(handles.getFirst().status()).service().stream()
                .anyMatch(it -> it.health() == ShardHealth.COMPLETE));
  }

  private Mesh attach(String... settings) {
    ActorSystem<Void> client = outside.client("remote", settings);
    return get(Mesh.attach(client, List.of(local.mesh().address())));
  }

  @Test
  @DisplayName("AM-19: a name and a class give a handle, also before the service has started")
  void aFrontEndNeedsOnlyANameAndAClass() {
    List<CompletableFuture<ActorMesh<Query>>> handles =
        List.of(attach().service("late", Query.class), local.mesh().service("late", Query.class));
    assertThat(handles).noneMatch(CompletableFuture::isDone);

    runWithTwoReplicas("late");

    assertThat(handles)
        .allSatisfy(handle ->
            assertThat(get(get(handle).ask(Integer.class, Query::new).gather()).successes())
                .containsExactly(0, 1));
    Mesh host = Mesh.get(local.hosts().getFirst());
    assertThat(get(host.service("late", Query.class)).size()).isEqualTo(2);
    assertThatThrownBy(() -> get(host.service("late", String.class)))
        .hasMessageContaining(Query.class.getName());
  }

  @Test
  void aNameThatIsNoServiceIsRefused() {
    get(local.mesh().createWorld(WorldSpec.named("plain").withLocalProcs()));
    Mesh impatient = attach("mesh.client.create-world-timeout = 1ms");

    assertThatThrownBy(() -> get(local.mesh().service("plain", Query.class)))
        .hasMessageContainingAll("service plain", "not a service");
    assertThatThrownBy(() -> get(impatient.service("typo", Query.class)))
        .hasMessageContainingAll("service typo", "create-world-timeout", "world list");
    assertThatThrownBy(() -> get(local.mesh().admin().setReplicas("plain", 2)))
        .hasMessageContaining("not a service");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  @DisplayName("AM-17: the first messages of a node reach the real replicas, whatever it declares")
  void theFirstMessagesReachTheRealReplicas(int declared) {
    String name = "declared" + declared;
    runWithTwoReplicas(name);
    List<Object> returned = new CopyOnWriteArrayList<>();
    Query cast = new Query(local.system().ignoreRef());

    ActorMesh<Query> index =
        attach().service(spec(name, declared)).withReturnHandler(returned::add);
    var delivered = index.deliver(cast);
    AtomicInteger created = new AtomicInteger();
    var replies =
        index
            .ask(
                Integer.class,
                to -> {
                  created.incrementAndGet();
                  return new Query(to);
                })
            .gather();
    get(delivered);
    assertThat(get(replies).valuesOrThrow().values()).containsExactly(0, 1);
    assertThat(asked).hasSize(8).containsOnly("0/0", "0/1", "1/0", "1/1");
    assertThat(returned).isEmpty();
    assertThat(created).hasValue(1);
  }
}
