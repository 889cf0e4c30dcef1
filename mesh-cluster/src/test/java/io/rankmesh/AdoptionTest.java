package io.rankmesh;

import static io.rankmesh.Ownership.continueOnFailure;
import static io.rankmesh.Ownership.restartOnFailure;
import static io.rankmesh.Ownership.stopAllOnFailure;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorRef;
import akka.actor.PoisonPill;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.Status;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason.LeaseExpired;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Owners of the actor mesh "echo" on three ranks, which come and go. */
class AdoptionTest {
  private static final WorldSpec SPEC =
      WorldSpec.named("kept").shape("slot=3").procsPerHost(4).respawn();
  private static final Echo.Params PARAMS = new Echo.Params(-1);

  @AutoClose private static LocalMesh local;
  private World world;

  @BeforeAll
  static void start() {
    String settings = Nodes.QUICK_RETRY + "\nmesh.proc.advanced.orphan-timeout = 100ms";
    local =
        LocalMesh.start(
            1,
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultApplication()));
  }

  @BeforeEach
  void createWorld() {
    world = again();
  }

  @AfterEach
  void stopWorld() {
    get(world.stop());
  }

  @Test
  @DisplayName("AM-41, AM-42: members keep their state, and the previous owner is fenced")
  void membersChangeTheirOwner() {
    ActorMesh<Command> old = get(world.spawn("echo", Echo.TYPE, PARAMS));
    get(old.deliver(new Echo.Remember("before")));

    ActorMesh<Command> next = adopt(restartOnFailure());

    assertThat(next.isAdopted()).isTrue();
    assertThatThrownBy(() -> get(old.at(0).stop())).hasMessageContaining("was adopted by akka://");
    assertThat(get(old.whenFailed()).isSuperseded()).isTrue();
    get(old.deliver(new Echo.Remember("after")));
    assertThat(heard(next)).containsOnly(List.of("before", "after"));

    Queue<MemberReplacement> replaced = replacements(next);
    next.at(1).cast(new Echo.Throw());
    get(world.at(2).restart());
    Waiting.until("two replacements", () -> replaced.size() == 2);
    assertThat(get(next.stop())).hasToString("ranks 0-2 stopped");
    assertThat(adopt(restartOnFailure()).isAdopted()).as("it was stopped").isFalse();
  }

  @Test
  @DisplayName("AM-41: members that went down without an owner are restarted and initialized")
  void membersThatAreDownAreRestarted() {
    ActorMesh<Command> old = adopt(restartOnFailure());
    get(old.deliver(new Echo.Remember("before")));
    abandon(old);
    fail(old.at(0));
    get(world.at(1).restart());

    ActorMesh<Command> next = adopt(restartOnFailure());
    next.onReplaced(again -> next.at(again.rank()).cast(new Echo.Remember("restored")));

    Waiting.until("the restarts", () -> get(next.failures()).isEmpty());
    assertThat(heard(next))
        .containsExactly(List.of("restored"), List.of("restored"), List.of("before"));
    Queue<MemberReplacement> late = replacements(next);
    Waiting.until("the past replacements", () -> late.size() == 2);
    assertThat(late)
        .extracting(MemberReplacement::toString)
        .containsExactly(
            "kept[0].echo[0] was restarted (1): failed: java.lang.IllegalStateException: told to",
            "kept[1].echo[0] was restarted on request");
  }

  @Test
  @DisplayName("AM-42: a previous owner can't finish an initialization, and the new one repeats it")
  void anInitializationIsFenced() {
    ActorMesh<Command> old = adopt(restartOnFailure());
    CompletableFuture<ActorMesh<Command>> stale = new CompletableFuture<>();
    old.onReplacedAsync(
        (again, successor) -> {
          stale.complete(successor);
          return new CompletableFuture<>();
        });
    old.at(0).cast(new Echo.Throw());
    get(stale);

    ActorMesh<Command> next = adopt(restartOnFailure());
    next.onReplaced(again -> next.at(again.rank()).cast(new Echo.Remember("new")));
    assertThat(heard(next).get(0)).containsExactly("new");

    assertThatThrownBy(() -> get(get(stale).deliver(new Echo.Remember("old"))))
        .hasMessageContaining("does not exist");
    assertThat(heard(next).get(0)).containsExactly("new");
  }

  @Test
  @Tag("faults")
  @DisplayName("AM-41: other policies report those members, but not one that was stopped")
  void membersThatAreDownAreReported() {
    ActorMesh<Command> old = adopt(continueOnFailure());
    get(old.at(2).stop());
    abandon(old);
    get(world.at(1).restart());

    assertThat(get(adopt(continueOnFailure()).failures()))
        .extracting(MemberFailure::toString)
        .containsExactly("kept[1].echo[0]: proc kept[1] was replaced before the adoption");

    assertThat(get(adopt(stopAllOnFailure()).whenFailed()).first().rank()).isEqualTo(1);
    assertThat(adopt(stopAllOnFailure()).isAdopted()).as("it has failed").isFalse();
  }

  @Test
  @DisplayName("AM-41: a mesh is adopted while all its procs are stopping for a restart")
  void aMeshIsAdoptedDuringARestart() {
    World slow =
        get(local.mesh().createWorld(WorldSpec.named("slow").gracePeriod(Duration.ofHours(1))));
    ActorMesh<Command> old = get(slow.spawn("echo", Echo.TYPE, PARAMS, restartOnFailure()));
    ActorMesh<Command> busy = get(slow.spawn("busy", Echo.TYPE, PARAMS, restartOnFailure()));
    busy.ask(Heard.class, Echo.StaySilent::new).within(Duration.ofMinutes(4)).gather();
    heard(busy);
    slow.restart();
    await(old, Status.Stopped.class);

    assertThat(get(slow.adoptOrSpawn("echo", Echo.TYPE, PARAMS, restartOnFailure())).isAdopted())
        .isTrue();
    get(local.mesh().stop(List.of(slow.id()), Duration.ZERO));
  }

  @Test
  @DisplayName("AM-41: another type or other ranks are an error, and the owner stays")
  void aMismatchChangesNothing() {
    ActorMesh<Command> owned = adopt(stopAllOnFailure());

    assertThatThrownBy(
            () ->
                get(
                    world.adoptOrSpawn(
                        "echo", Counter.TYPE, new Counter.Params(), stopAllOnFailure())))
        .hasMessageContaining(
            "world kept: cannot adopt echo: it runs as type echo on ranks 0-2, not as counter");
    assertThatThrownBy(
            () -> get(world.at(1).adoptOrSpawn("echo", Echo.TYPE, PARAMS, stopAllOnFailure())))
        .hasMessageContaining("not as echo on ranks 1;");

    assertThat(get(owned.stop())).hasToString("ranks 0-2 stopped");
  }

  @Test
  @Tag("faults")
  @DisplayName("AM-41: an adoption extends a mesh to a grown world, but notices a lost new rank")
  void aMeshFollowsItsWorld() {
    ActorMesh<Command> first = adopt(continueOnFailure());
    World grown = get(world.resize("slot", 4));
    ActorMesh<Command> second = adopt(continueOnFailure());
    assertThat(heard(second)).hasSize(4);
    assertThatThrownBy(() -> get(first.resize(grown))).hasMessageContaining("kept.echo");

    get(second.resize(get(world.resize("slot", 3))));
    World regrown = get(world.resize("slot", 4));
    abandon(get(second.resize(regrown)));
    get(regrown.at(3).restart());

    assertThat(get(adopt(continueOnFailure()).failures()))
        .extracting(MemberFailure::rank)
        .containsExactly(3);
  }

  @Test
  @DisplayName(
      "AM-42: of concurrent callers, one ends up with all members, whether or not they ran")
  void oneCallerWins() {
    for (int round = 0; round < 6; round++) {
      List<CompletableFuture<ActorMesh<Command>>> calls =
          Stream.generate(() -> world.adoptOrSpawn("echo", Echo.TYPE, PARAMS, stopAllOnFailure()))
              .limit(3)
              .toList();
      List<ActorMesh<Command>> returned =
          calls.stream()
              .flatMap(call -> get(call.thenApply(Stream::of).exceptionally(lost -> Stream.of())))
              .toList();

      Waiting.until(
          "one owner",
          () -> returned.stream().filter(its -> !its.whenFailed().isDone()).count() <= 1);
      ActorMesh<Command> winner =
          returned.stream().filter(its -> !its.whenFailed().isDone()).findAny().orElseThrow();
      assertThat(heard(winner)).hasSize(3);
      if (round % 2 == 1) {
        assertThat(get(winner.stop())).hasToString("ranks 0-2 stopped");
      }
    }
  }

  @Test
  @DisplayName("AM-43: an expired lease is the error of the next adoption and of messages")
  void anExpiredLeaseIsNamed() {
    get(
        new ActorCalls(world.client(), "echo", Optional.of(Owner.first("killed")))
            .spawn(
                ActorCalls.agents(world.client(), world.slice().baseRanks()),
                world.slice(),
                Echo.TYPE.name(),
                world.client().controlPlaneClient().codec().encode(PARAMS),
                Optional.of(Duration.ofMillis(50)),
                false,
                false));
    ActorMesh<Command> attached = world.actors("echo", Command.class);
    await(attached, Status.Stopped.class);

    CompletableFuture<Undeliverable> returned = new CompletableFuture<>();
    attached.onReturned(returned::complete);
    attached.at(0).cast(new Echo.Remember("late"));
    assertThat(get(returned).reason()).isInstanceOf(LeaseExpired.class);
    assertThat(get(attached.ask(Heard.class, Echo.Recall::new).gather()).failures())
        .isNotEmpty()
        .allMatch(cause -> cause.contains("its lease of 50 ms expired"));
    assertThatThrownBy(() -> adopt(stopAllOnFailure()))
        .hasMessageContainingAll("cannot adopt echo", "its lease of 50 ms expired", "withLease");
    assertThat(adopt(stopAllOnFailure()).isAdopted()).isFalse();
  }

  private static World again() {
    return get(local.mesh().getOrCreateWorld(SPEC));
  }

  private static ActorMesh<Command> adopt(Ownership ownership) {
    return get(again().adoptOrSpawn("echo", Echo.TYPE, PARAMS, ownership));
  }

  /** Ends the supervision without a word to the members, as the death of the owner does. */
  private void abandon(ActorMesh<Command> mesh) {
    Adapter.toClassic(mesh.lifecycleRef()).tell(PoisonPill.getInstance(), ActorRef.noSender());
    get(mesh.whenFailed().exceptionally(terminated -> null));
  }

  private static void fail(ActorMesh<Command> member) {
    member.cast(new Echo.Throw());
    await(member, Status.Failed.class);
  }

  private static void await(ActorMesh<Command> members, Class<? extends Status> status) {
    Waiting.untilAsserted(
        () -> assertThat(get(members.status()).statuses().values()).allMatch(status::isInstance));
  }

  private static Queue<MemberReplacement> replacements(ActorMesh<Command> mesh) {
    Queue<MemberReplacement> replaced = new ConcurrentLinkedQueue<>();
    mesh.onReplaced(replaced::add);
    return replaced;
  }

  private static List<List<String>> heard(ActorMesh<Command> mesh) {
    return get(mesh.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values().stream()
        .map(Heard::texts)
        .toList();
  }
}
