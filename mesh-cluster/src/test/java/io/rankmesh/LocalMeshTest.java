package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LocalMeshTest {
  @Test
  void staysApartFromTheClusterOfItsApplication(@TempDir Path store) {
    Config application =
        ConfigFactory.parseString(
                """
                akka.cluster.seed-nodes = ["akka://shop@127.0.0.1:1"]
                akka.remote.artery.bind { hostname = "192.0.2.1", port = 1 }
                mesh.control-plane-nodes = 3
                """)
            .withValue("mesh.store.directory", ConfigValueFactory.fromAnyRef(store.toString()))
            .withFallback(ConfigFactory.defaultApplication());

    try (LocalMesh local = LocalMesh.start(1, application)) {
      get(local.mesh().createWorld(WorldSpec.named("w").withShape("slot=1")));

      assertThat(local.system().settings().config().getList("akka.cluster.seed-nodes")).isEmpty();
      assertThat(local.system().address().getHost()).contains("127.0.0.1");
    }
    assertThat(store).isEmptyDirectory();
  }

  @Test
  void closesAMeshThatHasJustBeenShutDown() {
    Config patient = ConfigFactory.parseString("mesh.client.control-plane-timeout = 1h");
    LocalMesh local = LocalMesh.start(1, patient.withFallback(ConfigFactory.defaultApplication()));

    get(local.mesh().admin().shutdown().thenRun(local::close));

    assertThat(local.system().getWhenTerminated().toCompletableFuture()).isDone();
  }

  @Test
  void waitsForTheListenersOfOwnersWhenItCloses() {
    LocalMesh local = LocalMesh.start();
    CountDownLatch isCalled = new CountDownLatch(1);
    CountDownLatch mayReturn = new CountDownLatch(1);
    failAMember(
        local,
        failure -> {
          isCalled.countDown();
          Waiting.await(mayReturn);
        });
    Waiting.await(isCalled);
    Thread closer = new Thread(local::close);

    closer.start();

    Waiting.until("the wait for the listener", () -> waitsForHandlers(closer));
    mayReturn.countDown();
    Waiting.until("the end of close()", () -> !closer.isAlive());
  }

  @Test
  void aListenerThatClosesItsMeshDoesNotWaitForItself() {
    Logger logger = (Logger) LoggerFactory.getLogger(UnfinishedWork.class);
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    warnings.start();
    logger.addAppender(warnings);
    LocalMesh local = LocalMesh.start();
    CountDownLatch isClosed = new CountDownLatch(1);

    failAMember(
        local,
        failure -> {
          local.close();
          isClosed.countDown();
        });

    Waiting.await(isClosed);
    logger.detachAppender(warnings);
    assertThat(warnings.list).isEmpty();
  }

  private static void failAMember(LocalMesh local, Consumer<MemberFailure> listener) {
    World world = get(local.mesh().createWorld(WorldSpec.named("w").withShape("slot=1")));
    Ownership ownership = Ownership.continueOnFailure().withFailureListener(listener);
    get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1), ownership)).cast(new Echo.Throw());
  }

  private static boolean waitsForHandlers(Thread thread) {
    List<String> methods =
        Stream.of(thread.getStackTrace()).map(StackTraceElement::getMethodName).toList();
    return methods.containsAll(List.of("awaitHandlers", "park"));
  }
}
