package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.Done;
import akka.NotUsed;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorSystem;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Store.Chunk;
import io.rankmesh.Store.Hold;
import io.rankmesh.Store.Message;
import io.rankmesh.Store.Numbers;
import io.rankmesh.Store.Put;
import io.rankmesh.Store.Quit;
import io.rankmesh.Store.Stored;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.link.UndeliveredLog;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ValueMesh;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Senders that wait for the outcome of their casts, with futures and with streams. */
class DeliveriesTest {
  /** A stream has 16 elements or 64 KiB in flight. A member's queue holds eight times as much. */
  private static final String SHORT_QUEUES = "mesh.link.advanced { queue = 256, credit = 1 MiB }";

  private static final AtomicInteger NAMES = new AtomicInteger();

  @AutoClose private static final Outside OUTSIDE = new Outside();
  @AutoClose private static LocalMesh local;
  private static Mesh attached;
  private static World world;

  private final String name = "store" + NAMES.incrementAndGet();
  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();

  /** Where the sender runs. */
  enum Node {
    SAME,
    OTHER;

    Mesh mesh() {
      return this == SAME ? local.mesh() : attached;
    }
  }

  @BeforeAll
  static void start() {
    local =
        LocalMesh.start(
            1,
            ConfigFactory.parseString(SHORT_QUEUES)
                .withFallback(ConfigFactory.defaultApplication()),
            Store.TYPE);
    world =
        get(
            local
                .mesh()
                .createWorld(WorldSpec.named("data").withShape("slot=2").withProcsPerHost(2)));
    attached = attach();
  }

  private static Mesh attach() {
    return get(
        Mesh.attach(OUTSIDE.client("remote", SHORT_QUEUES), List.of(local.mesh().address())));
  }

  @AfterEach
  void release() {
    Store.gate(name).countDown();
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("a delivery completes when the last member has begun")
  void aDeliveryWaitsForTheLastMember(Node sender) {
    ActorMesh<Message> stores = spawn(sender);
    get(stores.at(1).deliver(new Hold()));

    CompletableFuture<Done> delivered = stores.deliver(chunk(7, 10));

    assertThat(numbers(stores.at(0))).containsExactly(7);
    assertThat(delivered).isNotDone();
    release();
    get(delivered);
    assertThat(returned).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("a delivery fails with the message of a member that stops before it begins")
  void aDeliveryFailsWithTheReturnedMessage(Node sender) {
    ActorMesh<Message> stores = spawn(sender);
    stores.at(1).cast(new Hold());
    stores.at(1).cast(new Quit());

    CompletableFuture<Done> delivered = stores.deliver(chunk(10, 300_000));
    assertThat(numbers(stores.at(0))).containsExactly(10);
    release();

    List<Undeliverable> back = failure(delivered, UndeliverableException.class).returned();
    assertThat(back).hasSize(1).containsExactlyElementsOf(returned);
    Undeliverable one = back.get(0);
    assertThat(one.destination()).isEqualTo(member(1).inbox());
    assertThat(one.cause()).isEqualTo(new NoSuchName(member(1)));
    assertThat(one.messageType()).isEqualTo(Chunk.class);
    assertThat(one.sizeBytes().orElseThrow()).isBetween(300_000L, 301_000L);
    assertThat(((Chunk) one.message()).number()).isEqualTo(10);
    assertThat(((Chunk) one.message()).data()).hasSize(300_000);
  }

  @Test
  @DisplayName("RT-9: a hung actor can be stopped although its casts have used up the credit")
  void stopsAnActorWhoseCastsWaitForCredit() {
    ActorMesh<Message> held = spawn(Node.SAME);
    get(held.deliver(new Hold()));
    String impatient =
        SHORT_QUEUES + ", mesh.client { stop-timeout = 10ms, advanced.stop-margin = 200ms }";
    Mesh remote =
        get(Mesh.attach(OUTSIDE.client("remote", impatient), List.of(local.mesh().address())));
    ActorMesh<Message> stores = get(remote.world(world.id())).actors(name, Message.class);
    stores.cast(chunk(1, 2_000_000));
    CompletableFuture<Done> behind = stores.deliver(chunk(2, 10));

    get(remote.world(world.id())).stopActors(name);

    assertThat(failure(behind, UndeliverableException.class).returned())
        .extracting(Undeliverable::cause)
        .hasOnlyElementsOfType(NoSuchName.class);
  }

  @Test
  @DisplayName("deliveries fail when the sender's ActorSystem terminates, and afterwards")
  void deliveriesFailWhenTheActorSystemTerminates() {
    ActorMesh<Message> held = spawn(Node.SAME);
    get(held.deliver(new Hold()));
    Mesh leaving = attach();
    ActorMesh<Message> stores = get(leaving.world(world.id())).actors(name, Message.class);
    CompletableFuture<Done> delivered = stores.deliver(chunk(1, 10));

    leaving.system().terminate();
    get(leaving.system().getWhenTerminated());

    assertThat(failure(delivered, MeshException.class).isSystemTerminated()).isTrue();
    assertThat(failure(stores.deliver(chunk(2, 10)), MeshException.class).isSystemTerminated())
        .isTrue();
  }

  @Test
  @DisplayName("RT-6: a returned cast without a handler is logged with its type and size")
  void aReturnedCastIsLogged() {
    ActorMesh<String> nobody = get(attached.world(world.id())).actors(name, String.class);

    LoggingTestKit.warn(member(0) + ": a java.lang.String (")
        .withMessageRegex("[(]\\d+ bytes[)] from .* does not exist")
        .withLoggerName(UndeliveredLog.class.getName())
        .expect(attached.system(), () -> nobody.at(0).deliver("hello"));
  }

  @Test
  @DisplayName("RT-6: a handler that throws stops neither the link nor the outcome")
  void aFailingHandlerStopsNothing() {
    ActorMesh<Message> stores = spawn(Node.OTHER);
    get(world.at(1).stopActors(name));
    stores =
        stores.withReturnHandler(message -> {
          throw new Error("defect");
        });

    failure(stores.deliver(chunk(1, 10)), UndeliverableException.class);

    get(stores.at(0).deliver(chunk(2, 10)));
  }

  @Test
  @DisplayName("AM-3: Akka logs an error for a message to a member's ActorRef that exceeds a frame")
  void anOversizedTellIsLoggedAsAnError() {
    ActorMesh<Message> stores = spawn(Node.OTHER);

    LoggingTestKit.error("Failed to serialize oversized message")
        .withCheckExcess(false)
        .expect(
            attached.system(),
            () -> {
              get(stores.member(0)).tell(chunk(1, 300_000));
              return Done.getInstance();
            });
  }

  @ParameterizedTest
  @CsvSource({
    "SAME, 1000, 100, 16",
    "OTHER, 1000, 100, 16",
    "OTHER, 100, 20000, 4",
    "OTHER, 10, 300000, 1"
  })
  @DisplayName("a sink waits for a slow member, and overflows no queue")
  void aSinkWaitsForASlowMember(Node sender, int count, int bytes, int inFlight) {
    ActorMesh<Message> stores = spawn(sender);
    get(stores.at(1).deliver(new Hold()));

    CompletionStage<Done> delivered = chunks(count, bytes).runWith(stores.sink(), system(sender));

    awaitExactly(inFlight, stores.at(0));
    release();
    get(delivered);
    assertThat(returned).isEmpty();
    assertThat(numbers(stores.at(0))).isEqualTo(upTo(count));
    assertThat(numbers(stores.at(1))).isEqualTo(upTo(count));
  }

  @Test
  @DisplayName("a sink fails when an element is returned, unless its supervision resumes")
  void aSinkFailsWhenAnElementIsReturned() {
    ActorMesh<Message> stores = spawn(Node.OTHER);
    get(world.at(1).stopActors(name));
    Sink<Message, CompletionStage<Done>> resuming =
        stores
            .sink()
            .addAttributes(
                ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()));

    get(chunks(50, 10).runWith(resuming, attached.system()));
    assertThat(returned).hasSize(50);

    CompletionStage<Done> endless =
        chunks(Integer.MAX_VALUE, 10).runWith(stores.sink(), attached.system());
    assertThat(failure(endless, UndeliverableException.class))
        .hasMessageContaining(member(1) + " does not exist");
  }

  @ParameterizedTest
  @CsvSource({"100, 100, 3", "6, 300000, 1"})
  @DisplayName("a flow limits its outstanding asks, and emits the replies in order")
  void aFlowEmitsTheRepliesInOrder(int count, int bytes, int inFlight) {
    ActorMesh<Message> stores = spawn(Node.OTHER);
    get(stores.at(1).deliver(new Hold()));

    CompletionStage<List<ValueMesh<Integer>>> replies = put(stores, count, bytes);

    awaitExactly(inFlight, stores.at(0));
    release();
    assertThat(get(replies))
        .extracting(ValueMesh::values)
        .isEqualTo(upTo(count).stream().map(number -> List.of(number, number)).toList());
  }

  @Test
  @DisplayName("a flow fails if a member does not reply")
  void aFlowFailsIfAMemberDoesNotReply() {
    ActorMesh<Message> stores = spawn(Node.OTHER);
    get(world.at(1).stopActors(name));

    assertThat(failure(put(stores, 10, 10), MeshException.class))
        .hasMessageContaining(member(1).toString());
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            stores.flow(0, (Chunk chunk) -> stores.ask(Integer.class, to -> new Put(chunk, to))));
  }

  @Test
  void theExampleOfTheGuideStoresEveryChunk() {
    ActorMesh<Message> stores = spawn(Node.OTHER);

    assertThat(DataExample.run(attached, stores, new byte[1_000_000]))
        .extracting(ValueMesh::values)
        .containsExactly(List.of(1, 1), List.of(2, 2), List.of(3, 3));
    assertThat(numbers(stores.at(1))).containsExactly(0, 1, 1, 2, 3, 1, 2, 3);
  }

  private ActorMesh<Message> spawn(Node sender) {
    World view = get(sender.mesh().world(world.id()));
    ActorMesh<Message> stores =
        get(view.spawn(name, Store.TYPE, name, Ownership.continueOnFailure()));
    return stores.withReturnHandler(returned::add);
  }

  private static CompletionStage<List<ValueMesh<Integer>>> put(
      ActorMesh<Message> stores, int count, int bytes) {
    return Source.range(1, count)
        .map(number -> chunk(number, bytes))
        .via(stores.flow(3, chunk -> stores.ask(Integer.class, to -> new Put(chunk, to))))
        .runWith(Sink.seq(), attached.system());
  }

  /** Waits until the member has this many chunks, and checks that it gets no more meanwhile. */
  private static void awaitExactly(int count, ActorMesh<Message> member) {
    Waiting.until(count + " chunks", () -> numbers(member).size() >= count);
    assertThat(numbers(member)).isEqualTo(upTo(count));
  }

  private static List<Integer> numbers(ActorMesh<Message> member) {
    return get(member.ask(Stored.class, Numbers::new).one()).numbers();
  }

  private static <E extends Throwable> E failure(CompletionStage<?> future, Class<E> type) {
    Throwable thrown = get(future.handle((value, failure) -> failure));
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    assertThat(cause).isInstanceOf(type);
    return type.cast(cause);
  }

  private static Source<Message, NotUsed> chunks(int count, int bytes) {
    return Source.range(1, count).map(number -> chunk(number, bytes));
  }

  private static Chunk chunk(int number, int bytes) {
    return new Chunk(number, new byte[bytes]);
  }

  private static List<Integer> upTo(int count) {
    return IntStream.rangeClosed(1, count).boxed().toList();
  }

  private static ActorSystem<?> system(Node sender) {
    return sender.mesh().system();
  }

  private ActorId member(int rank) {
    return world.id().proc(rank).actor(name, 0);
  }
}
