package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message waits for a member that will come back, and is returned if it won't. */
class WaitingMessagesTest {
  static final ActorType<Command, String> TYPE =
      ActorType.of("diary", Command.class, String.class, (spawn, first) -> diary(first));

  private static final Duration HOUR = Duration.ofHours(1);
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final Queue<Command> HANDLED = new ConcurrentLinkedQueue<>();

  @AutoClose private static final Outside OUTSIDE = new Outside();
  @AutoClose private static LocalMesh local;
  private static Mesh attached;

  private final String name = "diary" + NAMES.incrementAndGet();
  private final WorldSpec spec =
      WorldSpec.named(name).withShape("slot=1").withImportance(WorldSpec.Importance.OPTIONAL);
  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Done> restarting = new CompletableFuture<>();
  private final CompletableFuture<String> restored = new CompletableFuture<>();

  /** Where the owner runs. */
  enum Node {
    SAME,
    OTHER
  }

  interface Command {}

  record Write(String text) implements Command, MeshSerializable {}

  record Read(ActorRef<String> replyTo) implements Command, MeshSerializable {}

  record Unwritable() implements Command {}

  /** Its constructor refuses the value of its field, which no sender can know. */
  static final class Unreadable implements Command, MeshSerializable {
    public final int number;

    @JsonCreator
    Unreadable(@JsonProperty("number") int number) {
      if (number < 0) {
        throw new IllegalArgumentException("negative");
      }
      this.number = -number;
    }
  }

  /** Its constructor, and so its deserializer, blocks from the second call on. */
  record Slow(String text) implements Command, MeshSerializable {
    static final Semaphore CALLS = new Semaphore(1);

    Slow {
      CALLS.acquireUninterruptibly();
    }
  }

  private static Behavior<Command> diary(String texts) {
    return Behaviors.receiveMessage(message -> {
      HANDLED.add(message);
      if (message instanceof Read read) {
        read.replyTo().tell(texts);
      } else if (message instanceof Write write) {
        return switch (write.text()) {
          case "throw" -> throw new IllegalStateException("blotted");
          case "block" -> new CompletableFuture<Behavior<Command>>().get();
          case "stop" -> Behaviors.stopped();
          default -> diary(texts + write.text());
        };
      }
      return Behaviors.same();
    });
  }

  @BeforeAll
  static void start() {
    local =
        LocalMesh.start(
            1,
            ConfigFactory.parseString("mesh.client.stop-timeout = 1h")
                .withFallback(ConfigFactory.defaultApplication()));
    attached = get(Mesh.attach(OUTSIDE.client("remote", ""), List.of(local.mesh().address())));
  }

  private World create(Node owner, WorldSpec world) {
    return get((owner == Node.SAME ? local.mesh() : attached).createWorld(world));
  }

  /** Spawns a member that may fail once. Its restart waits for {@link #restored}. */
  private OwnedActorMesh<Command> spawn(World world) {
    IntFunction<String> params =
        rank -> {
          restarting.complete(Done.getInstance());
          return restored.join();
        };
    return get(world.spawn(name, TYPE, "", Ownership.restartOnFailure(1, HOUR), params))
        .withReturnHandler(returned::add);
  }

  private static void write(ActorMesh<Command> diary, String... texts) {
    Stream.of(texts).map(Write::new).forEach(diary::cast);
  }

  private static Ask<String> read(ActorMesh<Command> diary) {
    return diary.ask(String.class, Read::new).withTimeout(HOUR);
  }

  private static FailureCause failureOf(Ask<String> ask) {
    return ((Reply.Failure<String>) get(ask.gather()).replies().get(0)).cause();
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName(
      "AM-8: a restarted member gets its state, the rest of its mailbox, and then what has waited")
  void messagesWaitForARestart(Node owner) {
    World world = create(owner, spec);
    ActorMesh<Command> diary = spawn(world);

    write(diary, "lost", "throw", "a", "b");
    get(restarting);
    write(world.actors(name, Command.class), "c");
    Ask<String> impatient =
        diary.ask(String.class, to -> new Write("expired")).withTimeout(Duration.ofMillis(1));
    assertThat(failureOf(impatient))
        .isInstanceOf(MemberUnavailable.class)
        .asString()
        .contains("blotted");
    CompletableFuture<String> patient = read(diary).one();
    restored.complete("state:");

    assertThat(get(patient)).isEqualTo("state:abc");
    assertThat(returned).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("AM-8: nothing waits for a member that has stopped itself")
  void aStoppedMemberDoesNotComeBack(Node owner) {
    ActorMesh<Command> diary = spawn(create(owner, spec));

    write(diary, "stop");

    assertThat(failureOf(read(diary))).isInstanceOf(FailureCause.NoSuchName.class);
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("AM-8: a mesh that fails returns its waiting messages, which no later spawn gets")
  void aFailedMeshReturnsItsMessages(Node owner) {
    World world = create(owner, spec);
    OwnedActorMesh<Command> diary = spawn(world);
    restored.complete("");

    write(diary, "throw", "throw", "a", "b");
    get(diary.whenFailed());

    assertThat(get(read(spawn(world)).one())).isEmpty();
    Waiting.until("both messages", () -> returned.size() == 2);
    assertThat(returned)
        .allMatch(back -> back.isCertain() && back.cause().toString().contains("blotted"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  @DisplayName(
      "AM-7, AM-8: the world alone limits the losses of a proc, and nothing waits after the last one")
  void aMemberComesBackAsOftenAsItsRank(int respawns) {
    World world = create(Node.OTHER, respawns == 0 ? spec : spec.withRespawn(respawns, HOUR));
    ActorMesh<Command> diary = spawn(world);
    restored.complete("again");

    for (int i = 0; i < respawns; i++) {
      loseProc(world);
      assertThat(get(read(diary).one())).isEqualTo("again");
    }
    loseProc(world);

    assertThat(failureOf(read(diary))).isInstanceOf(FailureCause.ProcLost.class);
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("AM-8: the mailbox of a member that ends with its proc goes to its successor")
  void aLostProcIsNoNormalStop(Node owner) {
    World world = create(owner, spec.withRespawn());
    ActorMesh<Command> diary = spawn(world);
    restored.complete("");
    get(diary.deliver(new Write("block")));
    write(diary, "a", "b");

    LostProcs.end(local.system(), world.procs().get(0), Duration.ofMillis(1));

    assertThat(get(read(diary).one())).isEqualTo("ab");
  }

  private static void loseProc(World world) {
    var proc = world.procs().get(0);
    LostProcs.end(local.system(), proc);
    Waiting.until("the loss", () -> !world.procs().contains(proc));
  }

  @Test
  @DisplayName("AM-3: a stop follows the messages that wait for a restart")
  void aStopFollowsTheWaitingMessages() {
    OwnedActorMesh<Command> diary = spawn(create(Node.SAME, spec));
    write(diary, "throw");
    get(restarting);
    CompletableFuture<String> last = read(diary).one();

    CompletableFuture<StopReport> stop = diary.stop();
    restored.complete("state");

    assertThat(get(last)).isEqualTo("state");
    assertThat(get(stop).ranks().values()).containsExactly(StopReport.Outcome.STOPPED);
  }

  @Test
  void aBlockedReturnHandlerHoldsUpNoOtherRank() {
    World world = create(Node.SAME, spec.withShape("slot=2"));
    ActorMesh<Command> diaries = spawn(world);
    loseProc(world);
    CompletableFuture<String> seenByHandler = new CompletableFuture<>();

    write(
        diaries.withReturnHandler(back -> seenByHandler.complete(get(read(diaries.at(1)).one()))),
        "a");

    assertThat(get(seenByHandler)).isEqualTo("a");
  }

  private ActorMesh<Command> service() {
    ActorMesh<Command> service =
        local.mesh().service(name, "part=2", Command.class, spawn -> diary(""));
    get(read(service).barrier());
    return service;
  }

  @Test
  void aMemberOnTheSameNodeGetsTheObjectButBadClassesStillFail() {
    ActorMesh<Command> service = service();
    Write write = new Write("same");

    Waiting.until(
        "the object itself",
        () -> {
          get(service.deliver(write));
          return HANDLED.stream().anyMatch(message -> message == write);
        });

    assertThatThrownBy(() -> service.cast(new Unwritable()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(failureOf(service.ask(String.class, to -> new Unreadable(1))))
        .isInstanceOf(FailureCause.CannotDeserialize.class);
  }

  @Test
  void aSlowSerializerHoldsUpNoOtherRank() {
    ActorMesh<Command> service = service();
    CompletableFuture<Done> slow = service.at(0).deliver(new Slow(""));
    Waiting.until("the deserializer", Slow.CALLS::hasQueuedThreads);

    get(read(service.at(1)).one());

    Slow.CALLS.release();
    get(slow);
  }
}
