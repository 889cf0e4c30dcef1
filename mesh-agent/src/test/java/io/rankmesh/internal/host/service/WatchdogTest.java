package io.rankmesh.internal.host.service;

import static io.rankmesh.internal.host.service.Watchdog.SHORT_CALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rankmesh.internal.host.service.Watchdog.Call;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WatchdogTest {
  private static final String SUBJECT = "watched[3]";

  private final ManualAlarms alarms = new ManualAlarms();
  private final AtomicInteger notices = new AtomicInteger();
  private final Watchdog watchdog =
      new Watchdog(alarms, SUBJECT, Call.CLOSE, notices::incrementAndGet);
  private final Logger log = (Logger) LoggerFactory.getLogger(Watchdog.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void recordTheLog() {
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    log.setLevel(Level.INFO);
    log.addAppender(logged);
  }

  @AfterEach
  void stopRecording() {
    log.detachAppender(logged);
    log.setLevel(null);
  }

  @Test
  @DisplayName("HA-43: an overdue call is named with its line of code, until it has returned")
  void warnsUntilTheCallReturns() throws Exception {
    CountDownLatch entered = new CountDownLatch(1);
    CompletableFuture<String> gate = new CompletableFuture<>();
    watchdog.limit(SHORT_CALL);
    FutureTask<String> call =
        new FutureTask<>(() ->
            watchdog.run(() -> {
              entered.countDown();
              return Waiting.get(gate);
            }));
    Thread thread = Thread.ofPlatform().daemon().start(call);
    Waiting.await(entered);
    Waiting.until("the wait", () -> thread.getState() == Thread.State.TIMED_WAITING);

    alarms.pass(SHORT_CALL.minusNanos(1));
    assertThat(lines(Level.WARN)).isEmpty();
    alarms.pass(Duration.ofNanos(1));
    assertThat(lines(Level.WARN))
        .singleElement()
        .asString()
        .contains("the close of", "after 15 s", "Waiting.java:");
    alarms.pass(Duration.ofMinutes(10));
    assertThat(lines(Level.WARN)).hasSize(4);

    gate.complete("");
    call.get();
    alarms.pass(Duration.ofDays(1));

    assertThat(lines(Level.WARN)).hasSize(4);
    assertThat(lines(Level.INFO)).singleElement().asString().contains("returned after 615 s");
    assertThat(notices).hasValue(1);
  }

  @Test
  void aCallIntoTheJdkIsNamedByItsMethod() throws Exception {
    CompletableFuture<String> gate = new CompletableFuture<>();
    watchdog.limit(SHORT_CALL);
    FutureTask<String> call = new FutureTask<>(() -> watchdog.run(gate::join));
    Thread.ofPlatform().daemon().start(call);
    Waiting.until("the wait", () -> gate.getNumberOfDependents() > 0);

    alarms.pass(SHORT_CALL);

    assertThat(lines(Level.WARN)).singleElement().asString().contains("CompletableFuture.join(");
    gate.complete("");
    call.get();
  }

  @Test
  void aCallThatReturnsInTimeIsNotMentioned() throws Exception {
    watchdog.limit(SHORT_CALL);
    watchdog.run(() -> "");

    alarms.pass(Duration.ofDays(1));

    assertThat(lines(Level.WARN)).isEmpty();
    assertThat(lines(Level.INFO)).isEmpty();
    assertThat(notices).hasValue(0);
  }

  @Test
  void aLoadThatIsCancelledBeforeItsThreadRunsIsNotCalled() {
    Watchdog load = new Watchdog(alarms, SUBJECT, Call.LOAD, () -> {});

    load.cancelLoad();

    assertThatThrownBy(() -> load.run(() -> "")).isInstanceOf(InterruptedException.class);
  }

  private List<String> lines(Level level) {
    return logged.list.stream()
        .filter(event -> event.getLevel().equals(level))
        .map(ILoggingEvent::getFormattedMessage)
        .filter(text -> text.startsWith(SUBJECT))
        .toList();
  }
}
