package io.rankmesh.internal.launch;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.event.Logging;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.subprocess.environment.ProcConfig;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcNodeTest {
  private static final ClusterNode HOST = new ClusterNode("akka://shop@127.0.0.1:1", 1);

  @Test
  @DisplayName("a proc inherits what actors need, and nothing of the application's node")
  void inheritsNothingOfTheNode() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Config application =
          ConfigFactory.parseString(
                  """
                  akka {
                    extensions = ["akka.cluster.pubsub.DistributedPubSub"]
                    library-extensions = ["akka.cluster.Cluster"]
                    actor.typed.extensions = ["akka.cluster.typed.ClusterSingleton"]
                    actor.typed.library-extensions = ["akka.cluster.typed.Cluster"]
                    remote.artery.bind.port = %d
                    coordinated-shutdown {
                      terminate-actor-system = off
                      run-by-actor-system-terminate = off
                      phases.flush.depends-on = [service-stop]
                    }
                  }
                  shop.dispatcher { type = PinnedDispatcher, executor = thread-pool-executor }
                  """
                      .formatted(taken.getLocalPort()))
              .withFallback(ConfigFactory.defaultApplication());

      ActorSystem<Void> proc = ProcNode.start(HOST, application);
      try {
        Config config = proc.settings().config();
        assertThat(proc.classicSystem().dispatchers().hasDispatcher("shop.dispatcher")).isTrue();
        assertThat(config.hasPath("akka.coordinated-shutdown.phases.flush")).isTrue();
        assertThat(config.getBoolean("akka.coordinated-shutdown.terminate-actor-system")).isTrue();
        assertThat(proc.hasExtension(ArteryTermination.getInstance())).isTrue();
      } finally {
        stop(proc);
      }
    }
  }

  @Test
  @DisplayName("a dispatcher that names no executor gets Akka's, with its own settings")
  void onlyTheDefaultDispatcherIsElastic() {
    ActorSystem<Void> proc =
        start("shop.dispatcher.fork-join-executor { parallelism-min = 3, parallelism-max = 3 }");
    try {
      Executor shop = proc.dispatchers().lookup(DispatcherSelector.fromConfig("shop.dispatcher"));
      ForkJoinPool pool = Waiting.get(supplyAsync(ForkJoinTask::getPool, shop));
      assertThat(pool).isNotNull().returns(3, ForkJoinPool::getParallelism);
      Thread ofDefault = Waiting.get(supplyAsync(Thread::currentThread, proc.executionContext()));
      assertThat(ofDefault).isNotInstanceOf(ForkJoinWorkerThread.class);
    } finally {
      stop(proc);
    }
  }

  @Test
  @DisplayName("at SIGTERM, no hook of Akka aborts the connections while actors stop")
  void hasNoShutdownHookOfAkka() {
    ActorSystem<Void> proc = start("akka.jvm-shutdown-hooks = on");
    stop(proc);
    assertThat(proc.classicSystem().settings().JvmShutdownHooks()).isFalse();
  }

  @Test
  void addsNoKeyToTheSettingsOfAkkasActors() {
    Config known = ConfigFactory.defaultReference();
    assertThat(NodeConfig.detached().load().withOnlyPath("akka.actor").entrySet())
        .extracting(Map.Entry::getKey)
        .filteredOn(key -> key.contains("dispatcher"))
        .allMatch(known::hasPath);
  }

  @Test
  @DisplayName("a proc prints no warnings after Akka has stopped its loggers")
  void staysQuietUntilItExits() {
    ActorSystem<Void> proc = start("");
    stop(proc);
    assertThat(proc.classicSystem().eventStream().logLevel()).isEqualTo(Logging.ErrorLevel());
  }

  private static ActorSystem<Void> start(String application) {
    return ProcNode.start(HOST, ConfigFactory.parseString(application));
  }

  private static void stop(ActorSystem<Void> proc) {
    proc.terminate();
    Waiting.get(proc.getWhenTerminated());
  }

  @Test
  @DisplayName("a proc reads application.conf only if its world has shipped code")
  void ignoresAnApplicationConfThatItsHostHasIgnored() {
    assertThat(ProcConfig.ofHost(Map.of(ProcConfig.HAS_CODE, "false")).isEmpty()).isTrue();
    assertThat(ProcConfig.ofHost(Map.of(ProcConfig.HAS_CODE, "true")).isEmpty()).isFalse();
  }

  @Test
  void printsWhyItCanNotConnectToItsHost() {
    PrintStream stderr = System.err;
    CompletableFuture<String> printed = new CompletableFuture<>();
    System.setErr(
        new PrintStream(stderr) {
          @Override
          public void println(String line) {
            if (line.contains(HOST.address())) {
              printed.complete(line);
            }
          }
        });
    ActorSystem<Void> proc = start("mesh.host.proc-start-timeout = 50ms");
    try {
      assertThat(Waiting.get(printed)).contains("can't connect", "nothing listens");
    } finally {
      System.setErr(stderr);
      stop(proc);
    }
  }
}
