package io.rankmesh.it.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.comparison.Writers.Kind;
import io.rankmesh.testing.Waiting;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A service loses no more writes than Cluster Sharding, counted in the application's database.
 *
 * <p>The database is paused until an event has begun, so each of the {@link Writers} has a known
 * backlog. Sharding may also lose messages in transit, by chance. So each test names the losses
 * that are certain: Sharding must have at least these, and the service no others.
 *
 * <p>The tests share their clusters. Their order only saves joins and leaves.
 */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoredWritesIT {
  private static final ToLongBiFunction<Application, Kind> NOTHING = (application, kind) -> 0;

  /** Each of the two writers has a batch behind the bad message. */
  private static final ToLongBiFunction<Application, Kind> BUFFERED =
      (application, kind) -> application.buffers(kind) ? 2 * Load.BATCH : 0;

  private final Application service = new ServiceApplication();
  private final Application sharding = new ShardedApplication();

  @BeforeAll
  void createDatabase() {
    Database.create();
  }

  @AfterAll
  void stop() {
    service.stop();
    sharding.stop();
    Database.drop();
  }

  @Test
  @Order(1)
  void aJoinLosesNothing() {
    assertLoses(NOTHING, new Event(1, 2, (application, load) -> scale(application, load, 2)));
  }

  @Test
  @Order(2)
  void aRestartLosesNothing() {
    assertLoses(NOTHING, new Event(2, 2, this::restart));
  }

  @Test
  @Order(3)
  void aBadMessageLosesOnlyWhatTheActorHasBuffered() {
    assertLoses(BUFFERED, new Event(2, 2, this::sendBadMessage));
  }

  /** Sharding is left out: a supervisor in backoff swallows its signal, and the entity hangs. */
  @Test
  @Order(4)
  void aBadMessageDuringARestartLosesOnlyWhatTheActorHasBuffered() {
    BiConsumer<Application, Load> badMessage = this::sendBadMessage;
    assertServiceLoses(BUFFERED, new Event(2, 2, badMessage.andThen(this::restart)));
  }

  @Test
  @Order(5)
  void aLeaveLosesNothing() {
    assertLoses(NOTHING, new Event(2, 1, (application, load) -> scale(application, load, 1)));
  }

  private record Event(int nodesBefore, int nodesAfter, BiConsumer<Application, Load> begin) {}

  private void scale(Application application, Load load, int nodes) {
    application.scaleTo(nodes);
    if (nodes > 1) {
      application.hurryMoves();
    }
    awaitStopping(application, 1);
    load.sendBatch();
  }

  private void restart(Application application, Load load) {
    Stream.of(Kind.values()).forEach(application::restart);
    awaitStopping(application, 2);
    load.sendBatch();
  }

  private void sendBadMessage(Application application, Load load) {
    load.sendBadMessage();
    load.sendBatch();
    load.awaitBacklog();
  }

  private static void awaitStopping(Application application, int writers) {
    for (Kind kind : Kind.values()) {
      Waiting.until("the stop of " + kind, () -> application.areStopping(kind, writers));
    }
  }

  private void assertLoses(ToLongBiFunction<Application, Kind> certain, Event event) {
    assertThat(run(sharding, event).losses().entrySet())
        .as("the writes that Sharding has lost")
        .allMatch(lost -> lost.getValue() >= certain.applyAsLong(sharding, lost.getKey()));
    assertServiceLoses(certain, event);
  }

  private void assertServiceLoses(ToLongBiFunction<Application, Kind> certain, Event event) {
    Load load = run(service, event);

    assertThat(load.losses().entrySet())
        .as("the writes that the service has lost")
        .allMatch(lost -> lost.getValue() <= certain.applyAsLong(service, lost.getKey()));
    Set<String> stored = new HashSet<>();
    assertThat(Database.values().stream().filter(value -> !stored.add(value)))
        .as("stored twice")
        .isEmpty();
    for (var ask : load.asks().entrySet()) {
      boolean succeeds = Waiting.get("an ask", ask.getValue().handle((done, e) -> e == null));
      assertThat(succeeds)
          .as("an ask succeeds exactly if its value is stored: %s", ask)
          .isEqualTo(stored.contains(ask.getKey()));
    }
  }

  private static Load run(Application application, Event event) {
    application.scaleTo(event.nodesBefore());
    application.awaitIdleOn(event.nodesBefore());
    Load load = new Load(application);
    Database.pause();
    try {
      load.sendBatch();
      load.awaitBacklog();
      event.begin().accept(application, load);
    } finally {
      Database.resume();
    }
    application.awaitIdleOn(event.nodesAfter());
    return load;
  }
}
