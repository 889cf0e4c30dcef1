package io.rankmesh.internal.link;

import static io.rankmesh.internal.link.UndeliveredLog.LINES_PER_INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.TestKits;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UndeliveredLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(UndeliveredLog.class);
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
  }

  @Test
  @DisplayName("RT-6: the end of a burst is summarized, and later messages are logged again")
  void aBurstIsSummarized() {
    Queue<Runnable> timers = new ArrayDeque<>();
    UndeliveredLog log = new UndeliveredLog(timers::add);

    addMessages(log, LINES_PER_INTERVAL + 90);
    assertThat(lines()).hasSize(LINES_PER_INTERVAL).startsWith("sample 1");

    timers.remove().run();
    log.add("sample of the next interval");
    timers.remove().run();
    assertThat(lines())
        .hasSize(LINES_PER_INTERVAL + 2)
        .endsWith(
            "90 more undelivered messages were not logged, starting with: sample 11",
            "sample of the next interval");
  }

  @Test
  @DisplayName("RT-6: suppressed messages are summarized before the ActorSystem has terminated")
  void aBurstIsSummarizedAtShutdown() {
    ActorTestKit kit = TestKits.create(ConfigFactory.empty());
    addMessages(Links.get(kit.system()).undelivered(), LINES_PER_INTERVAL + 3);

    kit.shutdownTestKit();

    assertThat(lines()).last().asString().startsWith("3 more undelivered messages");
  }

  private static void addMessages(UndeliveredLog log, int count) {
    for (int i = 1; i <= count; i++) {
      log.add("sample " + i);
    }
  }

  /** Omits the lines of other tests' nodes. */
  private List<String> lines() {
    synchronized (appender) {
      return appender.list.stream()
          .map(ILoggingEvent::getFormattedMessage)
          .filter(line -> line.contains("sample"))
          .toList();
    }
  }
}
