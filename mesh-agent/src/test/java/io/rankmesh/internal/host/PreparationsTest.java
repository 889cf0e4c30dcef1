package io.rankmesh.internal.host;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.host.Preparations.Task;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PreparationsTest {
  private final Preparations preparations = new Preparations(1, getClass().getClassLoader());
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  private Task start(int rank, String name, Callable<?> work) {
    return preparations.start(
        new WorldId("index").proc(rank),
        () -> {
          steps.add("load " + name);
          work.call();
          return (AutoCloseable) () -> steps.add("close " + name);
        },
        () -> {});
  }

  private Task running(Callable<?> work) {
    Task task = start(0, "first", work);
    Waiting.until("the load", () -> !steps.isEmpty());
    return task;
  }

  @Test
  void aRankThatIsDownPassesTheWaitingOnes() {
    running(gate::get);
    preparations.release(start(1, "cancelled", gate::get));
    Task planned = start(2, "planned", gate::get);
    Task down = start(3, "down", () -> "");
    preparations.prioritize(down);
    get(down.value());

    gate.complete("");
    get(planned.value());

    assertThat(steps).containsExactly("load first", "load down", "load planned");
  }

  @Test
  @DisplayName(
      "HA-39: a value that comes too late is closed once, before its rank is prepared again")
  void closesALateValue() {
    Task ignoresInterrupts = running(gate::join);
    preparations.release(ignoresInterrupts);
    preparations.release(ignoresInterrupts);
    Task second = start(0, "second", gate::get);

    gate.complete("");
    get(second.value());
    preparations.release(second);
    get(preparations.whenClosed());

    assertThat(steps).containsExactly("load first", "close first", "load second", "close second");
  }

  @Test
  void interruptsALoadThatIsNoLongerNeeded() {
    preparations.release(running(gate::get));

    get(preparations.whenClosed());

    assertThat(steps).containsExactly("load first");
  }

  @Test
  void aFailedLoadIsRepeatedUntilItSucceeds() {
    Preparations eager = new Preparations(1, getClass().getClassLoader(), Duration.ZERO);
    AtomicInteger attempts = new AtomicInteger();
    Task task =
        eager.start(
            new WorldId("index").proc(0),
            () -> {
              if (attempts.incrementAndGet() < 3) {
                throw new IOException("the disk is busy");
              }
              return "value";
            },
            () -> {});

    get(task.value());

    assertThat(attempts).hasValue(3);
    assertThat(task.error()).isEmpty();
  }

  @Test
  void aValueThatFailsToCloseDoesNotBlockItsRank() {
    AutoCloseable broken =
        () -> {
          throw new IOException("the disk is gone");
        };
    Task first = preparations.start(new WorldId("index").proc(0), () -> broken, () -> {});
    get(first.value());

    preparations.release(first);

    get(start(0, "second", () -> "").value());
  }

  @Test
  void aLoadWaitsWhileTheMostThatMayRunAreRunning() {
    running(gate::get);
    Task second = start(1, "second", () -> "");
    Task down = start(2, "down", gate::get);
    preparations.prioritize(down);
    Task alsoDown = start(3, "also down", () -> "");
    preparations.prioritize(alsoDown);
    Waiting.until("the urgent load", () -> steps.contains("load down"));
    assertThat(steps).containsExactly("load first", "load down");

    gate.complete("");

    get(second.value());
    get(alsoDown.value());
  }

  @Test
  void anErrorFailsOnlyItsPreparation() {
    Task broken =
        running(
            () -> {
              throw new NoClassDefFoundError("Codec");
            });

    get(start(1, "next", () -> "").value());
    preparations.release(broken);

    assertThat(broken.error().orElseThrow()).contains("Codec");
  }
}
