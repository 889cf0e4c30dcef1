package io.rankmesh.actor;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSlice;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.Ports.Channel;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rank 0 sends. It shares its node with rank 1, and reaches ranks 2 and 3 over a link. */
class ChannelTest {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("channel-member", Command.class, Params.class, ChannelTest::member);

  private static final Map<ActorId, SpawnContext> STARTED = new ConcurrentHashMap<>();
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static volatile CountDownLatch unblocked;

  @AutoClose private static TestMesh mesh;
  private static World world;

  private final String name = "m" + NAMES.incrementAndGet();
  private final Queue<String> received = new ConcurrentLinkedQueue<>();

  record Params() implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  record Throw() implements Command {}

  record Block() implements Command {}

  private static Behavior<Command> member(SpawnContext context, Params params) {
    STARTED.put(context.actor(), context);
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof Throw) {
            throw new IllegalStateException("told to");
          }
          Waiting.await(unblocked);
          return Behaviors.same();
        });
  }

  @BeforeAll
  static void start() {
    mesh = TestMesh.start(2, "mesh.link.advanced.queue = 200", TYPE);
    world =
        mesh.world(
            WorldSpec.named("w")
                .withShape("host=2,slot=2")
                .withProcsPerHost(2)
                .withRespawn(100, Duration.ofMinutes(1)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  @DisplayName("messages of any size reach a busy member once and in order")
  void messagesReachABusyMemberInOrder(int peer) {
    unblocked = new CountDownLatch(1);
    get(spawn(world).at(peer).deliver(new Block()));
    Channel<String> own = open(peer, "c");
    Channel<String> channel = peer == 0 ? own : open(0, "c");
    List<String> sent = List.of("first", "x".repeat(500_000), "last");

    sent.stream().map(text -> channel.deliver(peer, text)).toList().forEach(Waiting::get);

    assertThat(received).containsExactlyElementsOf(sent);
    unblocked.countDown();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("messages wait for the opening up to a limit, even if their channel closes")
  void messagesWaitUntilTheChannelIsOpened(int peer) {
    spawn(world);
    Channel<String> channel = open(0, "c");
    List<String> sent = IntStream.range(0, 200).mapToObj(String::valueOf).toList();
    List<CompletableFuture<Done>> outcomes =
        sent.stream().map(text -> channel.deliver(peer, text)).toList();
    assertThat(reason(channel.deliver(peer, "more"))).contains("mesh.link.advanced.queue");
    channel.close();
    awaitArrival(peer);
    assertThat(outcomes).noneMatch(CompletableFuture::isDone);

    open(peer, "c");

    outcomes.forEach(Waiting::get);
    Waiting.untilAsserted(() -> assertThat(received).containsExactlyElementsOf(sent));
    assertThat(reason(channel.deliver(peer, "late")))
        .isEqualTo(actor(0) + " has closed the channel c");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("a message is returned with the failure of a member that never opened")
  void theFailureOfTheMemberIsTheReason(int peer) {
    ActorMesh<Command> members = spawn(world);
    CompletableFuture<Done> waiting = open(0, "c").deliver(peer, "waits");
    awaitArrival(peer);

    members.at(peer).cast(new Throw());

    assertThat(reason(waiting)).startsWith(actor(peer) + " has failed: ").contains("told to");
    assertThat(reason(open(0, "later").deliver(peer, "late"))).isEqualTo(reason(waiting));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("a channel closes on request or with its actor, and its name stays used")
  void aClosedChannelReturnsMessages(int peer) {
    ActorMesh<Command> members = spawn(world);
    open(peer, "closed").close();
    Channel<String> untilStop = open(peer, "c");

    assertThat(reason(open(0, "closed").deliver(peer, "text")))
        .isEqualTo(actor(peer) + " has closed the channel closed");
    assertThatIllegalStateException().isThrownBy(() -> open(peer, "closed"));

    get(members.at(peer).stop());
    get(untilStop.whenClosed());
    assertThat(reason(open(0, "c").deliver(peer, "text")))
        .isEqualTo(actor(peer) + " has stopped: requested by a client");
    get(open(peer, "after the stop").whenClosed());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("a receiver that throws gets further messages; one of another type, none")
  void aFaultyReceiverHarmsNobody(int peer) {
    spawn(world);
    context(peer).ports().channel("c", String.class, text -> received.add(text.substring(1)));
    context(peer).ports().channel("numbers", Integer.class, number -> {});
    Channel<String> channel = open(0, "c");

    get(channel.deliver(peer, ""));
    get(channel.deliver(peer, "-next"));

    assertThat(received).containsExactly("next");
    assertThat(reason(open(0, "numbers").deliver(peer, "text")))
        .endsWith("it expected a java.lang.Integer and got a java.lang.String");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("a channel does not reach another spawn of the same name")
  void anotherSpawnIsNotReached(int peer) {
    get(spawn(world).at(peer).stop());
    spawn(world.at(peer));
    open(peer, "c");

    assertThat(reason(open(0, "c").deliver(peer, "text"))).contains("has stopped");
    assertThat(received).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("only a later channel reaches the successor of a failed member")
  void onlyALaterChannelReachesARestartedMember(int peer) {
    ActorMesh<Command> members =
        get(world.spawn(name, TYPE, new Params(), Ownership.restartOnFailure()));
    SpawnContext predecessor = context(peer);
    open(peer, "c");
    Channel<String> earlier = open(0, "c");
    get(earlier.deliver(peer, "before"));

    members.at(peer).cast(new Throw());
    Waiting.until("the restart", () -> context(peer) != predecessor);
    open(peer, "c");
    open(peer, "later");

    assertThat(reason(earlier.deliver(peer, "after"))).contains("told to");
    get(open(0, "later").deliver(peer, "later"));
    assertThat(received).containsExactly("before", "later");
    get(members.stop());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @DisplayName("a killed rank fails a channel, and only a later one reaches its successor")
  void aKilledRankReturnsMessages(int peer) {
    ActorMesh<Command> members =
        get(world.spawn(name, TYPE, new Params(), Ownership.restartOnFailure()));
    SpawnContext predecessor = context(peer);
    Channel<String> earlier = open(0, "c");
    CompletableFuture<Done> waiting = earlier.deliver(peer, "waits");
    awaitArrival(peer);

    mesh.kill(world, peer);

    assertThat(reason(waiting)).startsWith("proc w[" + peer + "] ");
    Waiting.until("the restart", () -> context(peer) != predecessor);
    open(peer, "c");
    open(peer, "later");
    assertThat(reason(earlier.deliver(peer, "after"))).startsWith("proc w[" + peer + "] ");
    get(open(0, "later").deliver(peer, "later"));
    assertThat(received).containsExactly("later");
    get(members.stop());
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void aReceiverThatThrowsDoesNotAffectItsLink(Defect defect) {
    spawn(world);
    context(2).ports().channel("c", String.class, text -> defect.raise());

    assertThat(get(open(0, "c").deliver(2, "text"))).isEqualTo(Done.getInstance());
  }

  @Test
  void aContinuationThatThrowsDoesNotAffectItsLink() {
    spawn(world);
    Channel<String> channel = open(0, "c");
    channel.deliver(2, "first").thenRun(Defect.UNREADABLE::raise);
    CompletableFuture<Done> second = channel.deliver(2, "second");

    open(2, "c");

    assertThat(get(second)).isEqualTo(Done.getInstance());
  }

  @Test
  void aMessageToARankOutsideTheWorldIsReturned() {
    spawn(world.at(0));

    assertThat(reason(open(0, "c").deliver(4, "text"))).isEqualTo("proc w[4] does not exist");
  }

  @Test
  void aChannelNeedsAName() {
    spawn(world.at(0));

    assertThatNullPointerException().isThrownBy(() -> open(0, null)).withMessage("name");
  }

  @Test
  void aMemberKnowsTheSliceOfItsMesh() {
    WorldSlice slice = world.slice("slot", 1);
    spawn(slice);

    assertThat(context(3).members()).isEqualTo(slice.slice()).hasToString("slot=1");
    assertThat(slice.id()).isEqualTo(world.id());
    assertThat(slice.system()).isSameAs(mesh.system());
    assertThat(world.slice()).isEqualTo(Slice.all(world.shape()));
  }

  @Test
  void aWorldThatWasLookedUpKnowsThatItRestartsRanks() {
    assertThat(world.at(0).restartsLostRanks()).isTrue();
    assertThat(get(mesh.mesh().world(world.id())).restartsLostRanks()).isTrue();
  }

  private ActorMesh<Command> spawn(WorldSlice ranks) {
    return get(ranks.spawn(name, TYPE, new Params(), Ownership.continueOnFailure()));
  }

  private ActorId actor(int rank) {
    return world.id().proc(rank).actor(name, 0);
  }

  private SpawnContext context(int rank) {
    return STARTED.get(actor(rank));
  }

  private Channel<String> open(int rank, String channel) {
    return context(rank).ports().channel(channel, String.class, received::add);
  }

  /** Sends a message after the earlier ones, over the same link, and waits for it. */
  private void awaitArrival(int peer) {
    context(peer).ports().channel("marker", String.class, text -> {});
    get(open(0, "marker").deliver(peer, "marker"));
  }

  private static String reason(CompletableFuture<Done> outcome) {
    Throwable failure = get(outcome.handle((done, thrown) -> thrown));
    assertThat(failure).isInstanceOf(UndeliverableException.class);
    return ((UndeliverableException) failure).returned().get(0).cause().toString();
  }
}
