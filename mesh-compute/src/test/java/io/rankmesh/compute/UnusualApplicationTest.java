package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs actors and jobs with the settings of {@code unusual-application.conf}. */
public class UnusualApplicationTest {
  public static final ActorType<Command, Integer> COUNTER =
      ActorType.of("counter", Command.class, Integer.class, (spawn, first) -> expecting(first));

  private static final int BURST = 1000;
  private static final String UNUSUAL =
      "include required(classpath(\"unusual-application.conf\"))\n";
  private static final String EMBEDDED =
      """
      include required(classpath("long-timeouts.conf"))
      akka.actor.provider = cluster
      akka.actor.no-serialization-verification-needed-class-prefix += "io.rankmesh."
      akka.cluster.roles = [mesh-system, mesh-host]
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      mesh.host.accept-code = on
      """;

  public sealed interface Command extends MeshSerializable {}

  record Count(int number) implements Command {}

  record Read(ActorRef<Integer> replyTo) implements Command {}

  /** Stops counting at the first number that is missing or out of order. */
  private static Behavior<Command> expecting(int next) {
    return Behaviors.receive(Command.class)
        .onMessage(Count.class, count -> expecting(count.number() == next ? next + 1 : -1))
        .onMessage(
            Read.class,
            read -> {
              read.replyTo().tell(next);
              return Behaviors.same();
            })
        .build();
  }

  @Test
  void theTestKitPausesARankWithoutLosingItsCasts() {
    try (TestMesh mesh = TestMesh.start(2, UNUSUAL)) {
      World world = mesh.world(WorldSpec.named("w").withShape("host=2,slot=1"));
      ActorMesh<Command> counters = get(world.spawn("counter", COUNTER, 0));
      mesh.pause(world, 1);

      castBurst(counters);
      CompletableFuture<Integer> paused = read(counters, 1);

      assertThat(get(read(counters, 0))).isEqualTo(BURST);
      assertThat(paused).isNotDone();
      mesh.resume(world, 1);
      assertThat(get(paused)).isEqualTo(BURST);
      assertRunsJobs(world);
      assertMaps(world);
    }
  }

  @Test
  @Tag("slow")
  void anEmbeddedMeshWorksWhileTheApplicationBlocksItsDispatchers() {
    ActorSystem<Void> shop =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.load(
                ConfigFactory.parseString(UNUSUAL + EMBEDDED)
                    .withFallback(ConfigFactory.defaultApplication())));
    CountDownLatch released = new CountDownLatch(1);
    try {
      Cluster.get(shop).manager().tell(Join.create(shop.address()));
      Mesh mesh = Mesh.get(shop);
      World remote =
          get(mesh.createWorld(WorldSpec.named("jvm").withShape("slot=2").withSharedJvms(2)));
      ActorMesh<Command> inJvm = get(remote.spawn("counter", COUNTER, 0));
      assertMaps(remote);
      // Until here, Akka needs its dispatchers to connect to the JVM and to start a stream.
      shop.dispatchers()
          .lookup(DispatcherSelector.blocking())
          .execute(() -> Waiting.await(released));
      shop.executionContext().execute(() -> Waiting.await(released));
      World local = get(mesh.createWorld(WorldSpec.named("local").withShape("slot=2")));

      assertCountsBurst(inJvm);
      assertCountsBurst(get(local.spawn("counter", COUNTER, 0)));
      assertRunsJobs(remote);
      assertRunsJobs(local);
      get(mesh.stop(remote.id(), local.id()));
    } finally {
      released.countDown();
      shop.terminate();
      get(shop.getWhenTerminated());
    }
  }

  private static void castBurst(ActorMesh<Command> counters) {
    for (int i = 0; i < BURST; i++) {
      counters.cast(new Count(i));
    }
  }

  private static void assertCountsBurst(ActorMesh<Command> counters) {
    castBurst(counters);
    assertThat(get(read(counters, 0))).isEqualTo(BURST);
  }

  private static CompletableFuture<Integer> read(ActorMesh<Command> counters, int rank) {
    return counters.at(rank).ask(Integer.class, Read::new).one();
  }

  private static void assertRunsJobs(World world) {
    assertThat(get(Compute.on(world).run(rank -> rank.allReduce(1, Op.SUM))).values())
        .containsExactly(2, 2);
  }

  private static void assertMaps(World world) {
    assertThat(Compute.on(world).map(Stream.of(1, 2, 3), (rank, item) -> 2 * item))
        .containsExactly(2, 4, 6);
  }
}
