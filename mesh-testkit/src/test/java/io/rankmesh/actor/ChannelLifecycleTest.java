package io.rankmesh.actor;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.MemberReplacement;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.Ports.Channel;
import io.rankmesh.testkit.TestMesh;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Channels to members that come and go with their ranks. */
@Tag("faults")
class ChannelLifecycleTest {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("channel-sender", Command.class, Params.class, ChannelLifecycleTest::member);

  record Params() implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  /** Opens the channel if necessary, and sends a message. The reply describes its outcome. */
  record Send(String channel, int rank, ActorRef<String> replyTo) implements Command {}

  private static Behavior<Command> member(SpawnContext context, Params params) {
    Map<String, Channel<String>> channels = new HashMap<>();
    channels.put("initial", open(context, "initial"));
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof Send send) {
            channels
                .computeIfAbsent(send.channel(), name -> open(context, name))
                .deliver(send.rank(), "text")
                .handle((done, failure) -> failure == null ? "delivered" : failure.getMessage())
                .thenAccept(send.replyTo()::tell);
          }
          return Behaviors.same();
        });
  }

  private static Channel<String> open(SpawnContext context, String name) {
    return context.ports().channel(name, String.class, text -> {});
  }

  @Test
  @DisplayName("a killed process is named as the cause; a later channel reaches the next")
  void aKilledProcessReturnsMessagesWithItsSignal() {
    try (TestMesh mesh = TestMesh.start()) {
      World world = mesh.world(twoSlots("slot=2").withJvmProcs().withRespawn());
      CompletableFuture<MemberReplacement> replaced = new CompletableFuture<>();
      Ownership ownership =
          Ownership.restartOnFailure().withReplacementListener(replaced::complete);
      ActorMesh<Command> members = get(world.spawn("m", TYPE, new Params(), ownership));

      CompletableFuture<String> waiting = send(members, 0, "unopened", 1);
      assertThat(get(send(members, 0, "initial", 1))).isEqualTo("delivered");

      mesh.kill(world, 1);

      assertThat(get(waiting)).contains("proc w[1] was killed by signal 9");
      get(replaced);
      assertThat(get(send(members, 0, "initial", 1))).endsWith("proc w[1] was killed by signal 9");
      CompletableFuture<String> later = send(members, 0, "later", 1);
      assertThat(get(send(members, 1, "later", 0))).isEqualTo("delivered");
      assertThat(get(later)).isEqualTo("delivered");
    }
  }

  @Test
  @DisplayName("a planned stop returns the messages of a channel, and is named as the cause")
  void aPlannedStopReturnsMessages() {
    try (TestMesh mesh = TestMesh.start()) {
      World world =
          mesh.world(twoSlots("slot=2").withJvmProcs().withGracePeriod(Duration.ofHours(1)));
      CompletableFuture<MemberReplacement> replaced = new CompletableFuture<>();
      Ownership ownership =
          Ownership.restartOnFailure().withReplacementListener(replaced::complete);
      ActorMesh<Command> members = get(world.spawn("m", TYPE, new Params(), ownership));
      CompletableFuture<String> waiting = send(members, 0, "unopened", 1);
      assertThat(get(send(members, 0, "initial", 1))).isEqualTo("delivered");

      get(world.at(1).restart());

      assertThat(get(waiting)).contains("w[1]", "restart");
      assertThat(get(send(members, 0, "initial", 1)))
          .endsWith("proc w[1] was stopped on request and is restarting");
      CompletableFuture<String> later = send(members, 0, "later", 1);
      get(replaced);
      assertThat(get(send(members, 1, "later", 0))).isEqualTo("delivered");
      assertThat(get(later)).isEqualTo("delivered");
    }
  }

  @Test
  @DisplayName("a message for a member that is never spawned is returned after a timeout")
  void aMessageDoesNotWaitForTheSpawnForever() {
    String settings = "mesh.link { delivery-timeout = 500ms, advanced.lease = 200ms }";
    try (TestMesh mesh = TestMesh.start(1, settings)) {
      World world = mesh.world(twoSlots("slot=2"));
      ActorMesh<Command> members = get(world.at(0).spawn("m", TYPE, new Params()));

      assertThat(get(send(members, 0, "initial", 1)))
          .endsWith("w[1].m[0] was not spawned within 500 ms (mesh.link.delivery-timeout)");
    }
  }

  private static WorldSpec twoSlots(String shape) {
    return WorldSpec.named("w").withShape(shape).withProcsPerHost(2);
  }

  private static CompletableFuture<String> send(
      ActorMesh<Command> members, int from, String channel, int to) {
    return members.at(from).ask(String.class, replyTo -> new Send(channel, to, replyTo)).one();
  }
}
