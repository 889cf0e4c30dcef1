package io.rankmesh.it.consumer.embedding;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.TlsKeys;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.it.consumer.GreetingProgram;
import io.rankmesh.it.consumer.GreetingProgram.Greet;
import io.rankmesh.it.consumer.GreetingProgram.Greeting;
import java.util.List;
import org.slf4j.LoggerFactory;

/** An application that embeds a mesh, and logs an ask and an allReduce on local and JVM procs. */
public final class EmbeddingProgram {
  static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          akka.actor.provider = cluster
          akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
          akka.cluster.roles = [mesh-system, mesh-host]
          akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
          """);

  private EmbeddingProgram() {}

  public static void main(String[] args) {
    Config config = ConfigFactory.load(SETTINGS.withFallback(ConfigFactory.defaultApplication()));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "app", TlsKeys.temporary().settings().withFallback(config));
    try {
      Cluster cluster = Cluster.get(system);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
      run(Mesh.get(system), WorldSpec.named("local"));
      run(Mesh.get(system), WorldSpec.named("jvm").withJvmProcs());
    } finally {
      system.terminate();
    }
  }

  private static void run(Mesh mesh, WorldSpec spec) {
    World world = mesh.createWorld(spec.withShape("slot=2").withProcsPerHost(2)).join();
    ActorMesh<Greet> greeters = GreetingProgram.spawn(world).join();
    List<Greeting> greetings =
        greeters
            .ask(Greeting.class, replyTo -> new Greet("Ann", replyTo))
            .gather()
            .join()
            .valuesOrThrow()
            .values();
    List<Long> sums =
        Compute.on(world).run(rank -> rank.allReduce(rank.index() + 1L, Op.SUM)).join().values();
    world.stop().join();
    LoggerFactory.getLogger(EmbeddingProgram.class)
        .info("{}: {}, sums {}", world.id(), greetings.get(1).text(), sums);
  }
}
