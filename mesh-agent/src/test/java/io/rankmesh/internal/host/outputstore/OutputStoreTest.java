package io.rankmesh.internal.host.outputstore;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.subprocess.pipes.OutputForwarder;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OutputStoreTest {
  private static final OutputSettings SETTINGS =
      new OutputSettings(Path.of("target"), 64 * 1024, Duration.ofDays(1), Duration.ofDays(1));

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = TestKits.create(ConfigFactory.empty());

  /** Akka stops the server before its parent, so a request in between gets no reply. */
  @Test
  void theWaitForReadersEndsWithTheHostsAgent() {
    CompletableFuture<OutputStore> store = new CompletableFuture<>();
    OutputForwarder echo = new OutputForwarder((proc, stream, text) -> {}, Waiting.LIMIT);
    kit.spawn(
        Behaviors.setup(host -> {
          OutputStore output = new OutputStore(host, "host", SETTINGS, echo);
          host.getChildren().forEach(host::watch);
          host.getChildren().forEach(host::stop);
          return Behaviors.receive(Object.class)
              .onSignal(
                  Terminated.class,
                  server -> {
                    store.complete(output);
                    return Behaviors.same();
                  })
              .build();
        }));
    CompletionStage<Done> read = Waiting.get(store).whenRead();

    store.join().onStopped();

    assertThat(read).isCompleted();
  }
}
