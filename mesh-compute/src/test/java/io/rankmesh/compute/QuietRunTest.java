package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The ranks run in this JVM, so the tasks share the static fields with the test. */
@Tag("slow")
class QuietRunTest {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          include required(classpath("long-timeouts.conf"))
          akka.cluster.failure-detector.acceptable-heartbeat-pause = 60s
          akka.log-dead-letters = on
          """);
  private static final CountDownLatch GATE = new CountDownLatch(1);
  private static final CompletableFuture<Boolean> HAS_BEGUN = new CompletableFuture<>();

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Logger akka = (Logger) LoggerFactory.getLogger(Done.class.getPackageName());
  private final Level ofAkka = akka.getLevel();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void record() {
    log.start();
    root.addAppender(log);
    akka.setLevel(Level.INFO);
  }

  @AfterEach
  void restore() {
    root.detachAppender(log);
    akka.setLevel(ofAkka);
  }

  @Test
  @DisplayName("a run with a planned restart logs no warning and no dead letter of ours")
  void isQuiet() {
    try (LocalMesh local = LocalMesh.start(2, SETTINGS)) {
      World world =
          get(local.mesh().createWorld(WorldSpec.named("w").withShape("host=2").withRespawn()));
      get(Compute.on(world).run(rank -> rank.allReduce(1, Op.SUM)));
      Stream<Integer> results =
          Compute.on(world).map(Stream.of(1, 2, 3), (rank, item) -> blocked(item));
      var map = CompletableFuture.supplyAsync(results::toList, task -> new Thread(task).start());
      get(HAS_BEGUN);
      get(world.restart());
      GATE.countDown();
      assertThat(get(map)).containsExactly(1, 2, 3);
      get(world.stop());
    }

    log.stop();
    assertThat(List.copyOf(log.list)).filteredOn(QuietRunTest::isNoise).isEmpty();
  }

  @Test
  @DisplayName("closing a mesh under an unfinished job logs a warning")
  void warnsOfAnUnfinishedJob() {
    try (LocalMesh local = LocalMesh.start()) {
      World world = get(local.mesh().createWorld(WorldSpec.named("w").withShape("slot=1")));
      Compute.on(world).execute(rank -> new CountDownLatch(1).await());
    }

    assertThat(warningsOfUnfinishedWork()).hasSize(1);
  }

  @Test
  @DisplayName("a mesh may be closed as soon as a job has finished or a map is closed")
  void doesNotWarnOfWorkThatHasJustEnded() {
    try (LocalMesh local = LocalMesh.start()) {
      World world = get(local.mesh().createWorld(WorldSpec.named("w").withShape("slot=1")));
      UnfinishedWork work = UnfinishedWork.get(local.system());
      CompletableFuture<Done> job = new CompletableFuture<>();
      work.add(job, "the job");
      job.thenRun(work::warn); // runs ahead of the stages that were added earlier
      job.complete(Done.getInstance());

      CountDownLatch isBusy = new CountDownLatch(1);
      CountDownLatch released = new CountDownLatch(1);
      Stream<Integer> results =
          Compute.on(world)
              .withProgressListener( // keeps the map from noticing that it is closed
                  progress -> {
                    isBusy.countDown();
                    Waiting.await(released);
                  })
              .map(Stream.generate(() -> 1), (rank, item) -> item);
      CompletableFuture.supplyAsync(results::count, task -> new Thread(task).start());
      Waiting.await(isBusy);
      results.close();
      work.warn();
      released.countDown();
    }

    assertThat(warningsOfUnfinishedWork()).isEmpty();
  }

  private List<ILoggingEvent> warningsOfUnfinishedWork() {
    log.stop();
    return List.copyOf(log.list).stream()
        .filter(event -> event.getLoggerName().equals(UnfinishedWork.class.getName()))
        .toList();
  }

  private static int blocked(int item) throws InterruptedException {
    HAS_BEGUN.complete(true);
    GATE.await();
    return item;
  }

  /**
   * Akka Cluster has dead letters of its own, such as the last timer message of a singleton proxy
   * that stops, and warns of late heartbeats on a busy machine. Artery warns when a node that exits
   * stops its TCP actors before they have closed a connection.
   */
  private static boolean isNoise(ILoggingEvent event) {
    String text = event.getFormattedMessage();
    return event.getLevel().isGreaterOrEqual(Level.WARN)
        ? !text.contains("heartbeat") && !text.contains("The connection closed with error")
        : text.contains("dead letters encountered")
            && !text.contains("TryToIdentifySingleton")
            && text.matches("(?s).*(rankmesh|/mesh-|SendCurrentClusterState).*");
  }
}
