package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The handles of a stopped world, which are first used when another world has its name. */
class ReusedNameTest {
  @AutoClose private static final LocalMesh LOCAL = LocalMesh.start();

  @Test
  @DisplayName("SA-21: the handle of a stopped world does not stop, change or await its successor")
  void theHandleKeepsItsWorld() {
    World old = stopped("train");
    World next = create("train");

    assertTerminated(old.whenRunning());
    assertTerminated(old.restart());
    assertTerminated(old.move());
    assertTerminated(old.exits());
    assertThat(get(old.stop()).worlds()).isEmpty();

    assertThat(get(LOCAL.mesh().world(next.id())).procs()).isEqualTo(next.procs());
  }

  @Test
  @DisplayName("SA-21: the handle of a stopped world reaches no proc of its successor")
  void messagesKeepTheirWorld() {
    World old = stopped("eval");
    ActorMesh<Echo.Command> echo =
        get(create("eval").spawn("echo", Echo.TYPE, new Echo.Params(-1)));

    assertTerminated(old.spawn("other", Echo.TYPE, new Echo.Params(-1)));
    ActorMesh<Echo.Command> stale = old.actors("echo", Echo.Command.class);
    assertThatThrownBy(() -> get(stale.deliver(new Echo.Remember("stale")))).isNotNull();
    get(old.stopActors("echo"));

    assertThat(get(echo.ask(Echo.Heard.class, Echo.Recall::new).gather()).valuesOrThrow().values())
        .extracting(Echo.Heard::texts)
        .containsOnly(List.of());
  }

  @Test
  @DisplayName("a stop without names stops nothing")
  void noNameIsNoWorld() {
    create("bystander");

    assertThat(get(LOCAL.mesh().stop()).worlds()).isEmpty();
  }

  private static World create(String name) {
    return get(LOCAL.mesh().createWorld(WorldSpec.named(name).withShape("slot=2")));
  }

  private static World stopped(String name) {
    World world = create(name);
    get(LOCAL.mesh().stop(new WorldId(name)));
    return world;
  }

  private static void assertTerminated(CompletableFuture<?> operation) {
    assertThatThrownBy(() -> get(operation))
        .isInstanceOf(MeshException.class)
        .hasMessageContaining("was stopped");
  }
}
