package io.rankmesh.it.links;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.chaos.workload.Blob;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.link.Links;
import io.rankmesh.it.Client;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.links.Store.Echo;
import io.rankmesh.it.links.Store.Forward;
import io.rankmesh.it.links.Store.GetChecksums;
import io.rankmesh.it.links.Store.Message;
import io.rankmesh.it.links.Store.Put;
import io.rankmesh.it.links.Store.PutSlowly;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Large messages and floods between JVMs, with the default limits. */
@Tag("faults")
class LargeMessagesIT {
  private static final int MB = 1_000_000;
  private static final Blob EMPTY = Blob.random(0);

  @AutoClose private static RunningMesh mesh;
  private static Client client;
  private static World world;
  private static int names;

  @BeforeAll
  static void start() {
    mesh = RunningMesh.withTestTypes();
    client = Client.of(mesh.seed());
    world =
        client.world(WorldSpec.named("large").withShape("slot=2").withJvmProcs("-Xmx" + 600 * MB));
  }

  @AfterAll
  static void stop() {
    client.close();
  }

  @Test
  @DisplayName("large spawn parameters and casts arrive intact and in order")
  void spawnsAndCasts() {
    Blob parameters = Blob.random(20 * MB);
    Blob large = Blob.random(25 * MB);
    Blob small = Blob.random(10);
    List<Blob> own = List.of(Blob.random(7 * MB), Blob.random(300_000));

    ActorMesh<Message> stores = spawn(parameters);
    stores.cast(new Put(large));
    stores.cast(new Put(small));
    stores.at(0).cast(new Put(own.get(0)));
    stores.at(1).cast(new Put(own.get(1)));

    assertReceived(stores.at(0), List.of(parameters, large, small, own.get(0)));
    assertReceived(stores.at(1), List.of(parameters, large, small, own.get(1)));
  }

  @Test
  @DisplayName("a large message by name arrives intact, and before a later small one")
  void sendsByName() {
    ActorMesh<Message> stores = spawn(EMPTY);
    Blob large = Blob.random(25 * MB);
    Blob small = Blob.random(10);

    stores.at(0).cast(new Forward(large));
    stores.at(0).cast(new Forward(small));

    Waiting.untilAsserted(() -> assertReceived(stores.at(1), List.of(EMPTY, large, small)));
  }

  @Test
  @DisplayName("large requests, replies and reductions arrive intact")
  void asksAndReduces() {
    ActorMesh<Message> stores = spawn(EMPTY);
    List<Blob> own = List.of(Blob.random(25 * MB), Blob.random(3 * MB));
    Blob both = Store.concat(own.get(0), own.get(1));
    Ask<Blob> echo =
        stores.askEach(Blob.class, (rank, replyTo) -> new Echo(own.get(rank), replyTo));

    List<Blob> replies = get(echo.gather()).valuesOrThrow().values();
    assertSameContent(replies.get(0), own.get(0));
    assertSameContent(replies.get(1), own.get(1));
    assertSameContent(get(echo.reduce(EMPTY, Store::concat)).value(), both);
  }

  @Test
  @DisplayName("a proc receives a message of a third of its heap")
  void receivesAThirdOfItsHeap() {
    ActorMesh<Message> store = spawn(EMPTY).at(0);
    Blob huge = Blob.random(200 * MB);

    get(store.deliver(new Put(huge)));

    assertReceived(store, List.of(EMPTY, huge));
  }

  @Test
  @DisplayName("another actor of a proc replies while a large message is in transit")
  void answersDuringALargeTransfer() {
    ActorMesh<Message> busy = spawn(EMPTY).at(1);
    ActorMesh<Message> other = spawn(EMPTY).at(1);
    Put large = new Put(Blob.random(200 * MB));

    // An attempt fails if this thread stalls. All fail if requests wait for the large message.
    Waiting.until(
        "replies that overtake a large message",
        () -> {
          CompletableFuture<Done> transfer = busy.deliver(large);
          for (int request = 0; request < 5; request++) {
            assertReceived(other, List.of(EMPTY));
          }
          boolean hasOvertaken = !transfer.isDone();
          get(transfer);
          return hasOvertaken;
        });
  }

  @ParameterizedTest
  @CsvSource({"2000, 10000", "250, 100000"})
  @DisplayName(
      "RT-9: a flood to slow ranks, one of which pauses, arrives completely and is sent once")
  void floodsSlowRanks(int count, int bytes) {
    ActorMesh<Message> stores = spawn(EMPTY);
    List<Blob> sent = new ArrayList<>(List.of(EMPTY));
    long before = bytesSent();

    long paused = world.procs().get(0).pid();
    Signal.STOP.sendTo(paused);
    for (int number = 0; number < count; number++) {
      Blob blob = Blob.random(bytes);
      sent.add(blob);
      stores.cast(new PutSlowly(blob, Duration.ofMillis(2)));
    }
    try {
      assertReceived(stores.at(1), sent);
    } finally {
      Signal.CONT.sendTo(paused);
    }

    assertReceived(stores.at(0), sent);
    long payload = (long) count * bytes * stores.size();
    long window = Links.get(client.system()).settings().window(); // resent if the echo has expired
    assertThat(bytesSent() - before).isBetween(payload, payload * 11 / 10 + window);
  }

  private static ActorMesh<Message> spawn(Blob first) {
    return get(world.spawn("store" + ++names, Store.TYPE, first));
  }

  private static void assertReceived(ActorMesh<Message> stores, List<Blob> blobs) {
    long[] expected = blobs.stream().mapToLong(Blob::checksum).toArray();
    assertThat(get(stores.ask(long[].class, GetChecksums::new).gather()).valuesOrThrow().values())
        .allSatisfy(checksums -> assertThat(checksums).isEqualTo(expected));
  }

  private static void assertSameContent(Blob actual, Blob expected) {
    assertThat(Blob.of(actual.bytes()).checksum()).isEqualTo(expected.checksum());
  }

  private static long bytesSent() {
    return get(Links.get(client.system()).report()).links().stream()
        .mapToLong(LinkStats::bytes)
        .sum();
  }
}
