package io.rankmesh;

import static io.rankmesh.Ownership.restartOnFailure;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.actor.FailureCause.OwnerTimedOut;
import io.rankmesh.actor.Status;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.supervision.MemberSpawner;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications that use the name "echo" in the same world, one after another. */
class SuccessiveOwnersTest {
  private static final WorldSpec SPEC =
      WorldSpec.named("kept").withShape("slot=2").withProcsPerHost(2);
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
    world = get(local.mesh().getOrCreateWorld(SPEC));
  }

  @AfterEach
  void stopWorld() {
    get(world.stop());
  }

  @Test
  @DisplayName("AM-6: an owner neither restarts nor stops the actors of another spawn")
  void anotherSpawnIsLeftAlone() {
    ActorMesh<Command> current = get(world.spawn("echo", Echo.TYPE, PARAMS));
    get(current.deliver(new Echo.Remember("before")));
    MemberSpawner earlier =
        new MemberSpawner(
            world.client(),
            world.slice(),
            "echo",
            Echo.TYPE.name(),
            encodedParams(),
            Optional.empty(),
            restartOnFailure(),
            Optional.of("an earlier spawn"));
    long incarnation = world.client().locations().proc(0).orElseThrow().incarnation().number();

    CompletableFuture<?> restart = earlier.restart(world.id().proc(0), incarnation);
    assertThatThrownBy(() -> get(restart)).hasMessageContaining("the name is in use");
    get(earlier.stop());

    assertThat(get(current.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values())
        .extracting(Heard::texts)
        .containsExactly(List.of("before"), List.of("before"));
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "PA-12: messages to an orphan name the owner timeout, and its name can be used again")
  void anOwnerTimeoutIsNamed() {
    get(
        new ActorCalls(world.client(), "echo", Optional.of("a killed owner"))
            .spawn(
                world.client().agents(world.slice().baseRanks()),
                world.slice(),
                Echo.TYPE.name(),
                encodedParams(),
                Optional.of(Duration.ofMillis(50))));
    ActorMesh<Command> orphans = world.actors("echo", Command.class);
    Waiting.untilAsserted(() ->
        assertThat(get(orphans.status()).statuses().values())
            .allMatch(Status.Stopped.class::isInstance));
    CompletableFuture<Undeliverable> returned = new CompletableFuture<>();
    orphans.withReturnHandler(returned::complete).at(0).cast(new Echo.Remember("late"));

    assertThat(get(returned).cause()).isInstanceOf(OwnerTimedOut.class);
    assertThat(get(orphans.ask(Heard.class, Echo.Recall::new).gather()).failures())
        .isNotEmpty()
        .allMatch(cause -> cause.contains("its owner had sent no keepalive for 50 ms"));
    get(get(world.spawn("echo", Echo.TYPE, PARAMS)).deliver(new Echo.Remember("again")));
  }

  private Payload encodedParams() {
    return world.client().router().codec().encode(PARAMS);
  }
}
