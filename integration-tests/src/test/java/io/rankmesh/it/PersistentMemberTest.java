package io.rankmesh.it;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.persistence.journal.WriteEventAdapter;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The messages of a persistent member wait in the mesh, and not in Akka's stash. */
@Tag("slow")
class PersistentMemberTest {
  private static final int STASH_CAPACITY = 20;
  private static final SupervisorStrategy BACKOFF =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(50), Duration.ofMillis(50), 0)
          .withStashCapacity(STASH_CAPACITY);
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.roles = [mesh-system, mesh-host]
      akka.cluster.downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
      akka.cluster.jmx.enabled = off
      akka.persistence.typed.stash-capacity = %d
      akka.persistence.journal {
        plugin = akka.persistence.journal.inmem
        inmem.event-adapters.gate = "%s"
        inmem.event-adapter-bindings."java.lang.Integer" = gate
      }
      mesh.client.grace-period = 1s
      """
          .formatted(STASH_CAPACITY, Gate.class.getName());

  private static ActorTestKit kit;
  private static volatile CompletableFuture<Void> mayWrite;

  private final AtomicInteger starts = new AtomicInteger();
  private String name;
  private ActorMesh<Command> log;

  sealed interface Command extends MeshSerializable {}

  record Add(int number) implements Command {}

  record Fail(boolean isSupervised) implements Command {}

  /** Makes the member write again and again, with commands to itself, until it has ten numbers. */
  record Loop() implements Command {}

  record Read(ActorRef<Numbers> replyTo) implements Command {}

  record Numbers(List<Integer> all) implements MeshSerializable {}

  @BeforeAll
  static void startNode() {
    kit = TestKits.create(ConfigFactory.parseString(SETTINGS));
    Cluster.get(kit.system()).manager().tell(Join.create(kit.system().address()));
  }

  @AfterAll
  static void stopNode() {
    kit.shutdownTestKit();
  }

  /** Leaves the member in the write of the number 0. */
  @BeforeEach
  void beginAWrite(TestInfo test) {
    mayWrite = new CompletableFuture<>();
    name = test.getTestMethod().orElseThrow().getName();
    log =
        Mesh.get(kit.system())
            .service(
                name,
                "part=1",
                Command.class,
                spawn ->
                    Behaviors.setup(context -> {
                      starts.incrementAndGet();
                      return Behaviors.supervise(new Log(name, context.getSelf()))
                          .onFailure(IllegalStateException.class, BACKOFF);
                    }));
    assertThat(stored()).isEmpty();
    get(log.deliver(new Add(0)));
  }

  @AfterEach
  void openTheJournal() {
    mayWrite.complete(null);
  }

  @Test
  @DisplayName("PA-33: a burst of writes does not overflow the stash of a persistent member")
  void burst() {
    add(/* from= */ 1, /* until= */ 10 * STASH_CAPACITY);

    mayWrite.complete(null);

    assertThat(stored()).isEqualTo(numbersBelow(10 * STASH_CAPACITY));
  }

  @Test
  @DisplayName("PA-33: a persistent member that throws loses no other command")
  void exception() {
    add(/* from= */ 1, /* until= */ 5);
    log.cast(new Fail(/* isSupervised= */ false));
    add(/* from= */ 5, /* until= */ 10);

    mayWrite.complete(null);

    assertThat(stored()).isEqualTo(numbersBelow(10));
  }

  @Test
  @DisplayName("PA-33: the commands of a persistent member wait during its supervisor's backoff")
  void backoff() {
    log.cast(new Fail(/* isSupervised= */ true));
    add(/* from= */ 1, /* until= */ 10 * STASH_CAPACITY);

    mayWrite.complete(null);

    assertThat(stored()).isEqualTo(numbersBelow(10 * STASH_CAPACITY));
  }

  @Test
  @DisplayName("PA-33: the backlog of a persistent member that runs out of time goes to the next")
  void forcedStop() {
    add(/* from= */ 1, /* until= */ 10);

    Mesh.get(kit.system()).admin().restart(SliceName.parse(name));
    Waiting.until("the next member", () -> starts.get() == 2);
    mayWrite.complete(null);

    assertThat(stored()).isEqualTo(numbersBelow(10));
  }

  @Test
  @DisplayName("PA-33: a persistent member that keeps itself busy still gets its messages")
  void busy() {
    log.cast(new Loop());
    log.cast(new Loop());
    add(/* from= */ 1, /* until= */ 10);

    mayWrite.complete(null);

    assertThat(stored()).isEqualTo(numbersBelow(10));
  }

  private void add(int from, int until) {
    IntStream.range(from, until).forEach(number -> log.cast(new Add(number)));
  }

  private List<Integer> stored() {
    return get(log.ask(Numbers.class, Read::new).one()).all();
  }

  private static List<Integer> numbersBelow(int limit) {
    return IntStream.range(0, limit).boxed().toList();
  }

  /** Blocks the journal. */
  public static final class Gate implements WriteEventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      mayWrite.join();
      return event;
    }
  }

  private static final class Log extends EventSourcedBehavior<Command, Integer, List<Integer>> {
    private static final int NOTHING = -1;

    private final ActorRef<Command> self;

    Log(String name, ActorRef<Command> self) {
      super(PersistenceId.ofUniqueId(name));
      this.self = self;
    }

    @Override
    public List<Integer> emptyState() {
      return List.of();
    }

    @Override
    public CommandHandler<Command, Integer, List<Integer>> commandHandler() {
      return (numbers, command) ->
          switch (command) {
            case Add add -> Effect().persist(add.number());
            case Fail fail ->
                throw fail.isSupervised()
                    ? new IllegalStateException("for the supervisor")
                    : new IllegalArgumentException("a bad message");
            case Loop loop ->
                numbers.size() < 10
                    ? Effect().persist(NOTHING).thenRun(() -> self.tell(loop))
                    : Effect().none();
            case Read read -> Effect().reply(read.replyTo(), new Numbers(numbers));
          };
    }

    @Override
    public EventHandler<List<Integer>, Integer> eventHandler() {
      return (numbers, number) ->
          number == NOTHING ? numbers : Stream.concat(numbers.stream(), Stream.of(number)).toList();
    }
  }
}
