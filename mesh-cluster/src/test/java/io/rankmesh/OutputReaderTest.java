package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The output of worlds that have an output reader. */
class OutputReaderTest {
  @AutoClose
  private static final LocalMesh LOCAL =
      LocalMesh.start(
          2,
          ConfigFactory.parseString("mesh.host.output.spool-size = 256KiB")
              .withFallback(ConfigFactory.defaultApplication()));

  private final Map<String, StringBuffer> streams = new ConcurrentHashMap<>();

  private void add(RankOutput event) {
    if (event instanceof RankOutput.Bytes some) {
      stream(some.proc() + " " + some.stream()).append(new String(some.bytes(), UTF_8));
    } else if (event instanceof RankOutput.End end) {
      stream(end.proc() + " " + end.stream()).append('$');
    } else {
      stream(event.proc().toString()).append(event.getClass().getSimpleName());
    }
  }

  private StringBuffer stream(String name) {
    return streams.computeIfAbsent(name, key -> new StringBuffer());
  }

  private static OutputSubscription receive(String reader, Consumer<RankOutput> consumer) {
    return get(LOCAL.mesh().admin().receiveOutput(reader, consumer));
  }

  private static World create(String name, String shape, String script) {
    WorldSpec spec = WorldSpec.named(name).withShape(shape).withProgram("sh", "-c", script);
    return get(LOCAL.mesh().createWorld(spec.withOutputReader(name)));
  }

  @Test
  @Tag("slow")
  @DisplayName("OU-1: a blocked consumer blocks the ranks, and then gets all bytes of all hosts")
  void aBlockedConsumerLosesNothing() {
    CountDownLatch isCalled = new CountDownLatch(1);
    CountDownLatch mayRead = new CountDownLatch(1);
    OutputSubscription output =
        receive(
            "slow",
            event -> {
              isCalled.countDown();
              Waiting.await(mayRead);
              add(event);
            });
    World world = create("slow", "host=2,slot=2", "seq 400000; echo $RANK >&2");
    CompletableFuture<?> exits = world.exits();
    Waiting.await(isCalled);
    CompletableFuture<Done> drained = output.drain();
    assertThat(exits).isNotDone();

    mayRead.countDown();
    get(drained);

    String all =
        IntStream.rangeClosed(1, 400_000).mapToObj(i -> i + "\n").collect(Collectors.joining());
    for (int rank = 0; rank < 4; rank++) {
      assertThat((all + "$").contentEquals(stream("slow[" + rank + "] STDOUT"))).isTrue();
      assertThat(stream("slow[" + rank + "] STDERR")).hasToString(rank + "\n$");
    }
    assertThat(streams).hasSize(8);
    get(world.stop());
  }

  @Test
  @DisplayName("OU-1: a late reader gets the output of terminated worlds with the same name")
  void aLateReaderLosesNothing() {
    for (String text : List.of("one", "two")) {
      World world = create("late", "slot=1", "printf " + text);
      get(world.exits());
      get(world.stop());
    }
    get(get(LOCAL.mesh().createWorld(WorldSpec.named("inside").withOutputReader("late"))).stop());

    get(receive("late", this::add).drain());

    assertThat(stream("late[0] STDOUT")).hasToString("one$two$");
    assertThat(stream("inside[0]")).hasToString("InHost");
  }

  @Test
  void aDrainFailsIfTheConsumerThrowsOrTheSubscriptionIsClosed() {
    World world = create("failing", "slot=1", "echo up; exec sleep 600");
    OutputSubscription throwing =
        receive(
            "failing",
            event -> {
              throw new IllegalStateException("full");
            });
    assertThatThrownBy(() -> get(throwing.drain())).hasMessage("full");

    OutputSubscription closed = receive("failing", this::add);
    CompletableFuture<Done> drained = closed.drain();
    closed.close();
    assertThatThrownBy(() -> get(drained)).hasMessageContaining("closed before it was drained");
    get(world.stop());
  }
}
