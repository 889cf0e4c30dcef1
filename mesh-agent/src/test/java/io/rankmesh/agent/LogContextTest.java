package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.LogContext;
import io.rankmesh.testing.TestKits;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** The MDC of log events of user actors. */
class LogContextTest {
  private static final Logger OWN = (Logger) LoggerFactory.getLogger(LogContextTest.class);
  private static final Map<String, String> TRAINER =
      Map.of("mesh.world", "train", "mesh.rank", "3", "mesh.actor", "trainer");

  private static ActorTestKit kit;

  /** Reads the MDC when the event is logged, as an encoder does. */
  private final ListAppender<ILoggingEvent> events =
      new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
          event.prepareForDeferredProcessing();
          super.append(event);
        }
      };

  private TestProc proc;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    events.start();
    OWN.addAppender(events);
    proc = new TestProc(kit);
  }

  @AfterEach
  void endProc() {
    proc.close();
    OWN.detachAppender(events);
  }

  @Test
  @DisplayName("log events of an actor have its world, rank and name in the MDC")
  void logEventsHaveTheNameOfTheActor() {
    TestProbe<String> handled = kit.createTestProbe(String.class);
    Behavior<String> logging =
        Behaviors.setup(context -> {
          context.setLoggerName(OWN.getName());
          OWN.info("starts");
          return Behaviors.receiveMessage(text -> {
            context.getLog().info("by the context: {}", text);
            OWN.info("by its own logger: {}", text);
            handled.getRef().tell(text);
            return Behaviors.same();
          });
        });
    var actor = proc.local().spawn("trainer", String.class, logging).toCompletableFuture().join();

    actor.tell("a");
    actor.tell("b");
    handled.receiveMessage();
    handled.receiveMessage();
    OWN.info("by another thread");

    assertThat(events.list).hasSize(6);
    assertThat(events.list.subList(0, 5))
        .allSatisfy(event -> assertThat(event.getMDCPropertyMap()).containsAllEntriesOf(TRAINER));
    assertThat(events.list.get(5).getMDCPropertyMap()).isEmpty();
  }

  @Test
  void aThreadKeepsTheValuesOfTheUserButNoneOfAnActorThatItNoLongerRuns() {
    LogContext.install();
    ActorGuard<String> guard =
        new ActorGuard<>(
            TestProc.ID.actor("trainer", 0), () -> true, Optional.empty(), Optional.empty());
    MDC.put("user", "ada");
    MDC.put("mesh.rank", "7");
    OWN.info("before");
    guard.aroundSignal(
        null,
        PostStop.instance(),
        (context, signal) -> {
          OWN.info("inside");
          return Behaviors.empty();
        });
    OWN.info("after");
    Map<String, String> left = MDC.getCopyOfContextMap();
    MDC.clear();

    assertThat(events.list)
        .extracting(event -> event.getMDCPropertyMap().get("mesh.rank"))
        .containsExactly("7", "3", null);
    assertThat(left).isEqualTo(Map.of("user", "ada"));
  }

  @Test
  void theFilterIsAddedOnceAndSurvivesANewConfiguration() {
    LoggerContext logback = new LoggerContext();
    LogContext.install(logback);
    LogContext.install(logback);
    assertThat(logback.getTurboFilterList()).hasSize(1);

    logback.reset();

    assertThat(logback.getTurboFilterList()).hasSize(1);
  }
}
