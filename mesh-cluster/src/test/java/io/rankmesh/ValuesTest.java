package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.wire.PayloadCodec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Ordinary, large and too large values on the paths between nodes. */
class ValuesTest {
  private static final int LIMIT = 2 << 20;
  private static final String TOO_LARGE = " bytes: mesh.max-message-size is " + LIMIT;

  private static final ActorType<Command, double[]> TYPE =
      ActorType.of("holder", Command.class, double[].class, ValuesTest::holder);

  @AutoClose private static LocalMesh local;
  private static int worlds;

  private World world;
  private ActorMesh<Command> holders;

  sealed interface Command extends MeshSerializable {}

  record Return(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object value, ActorRef<Object> replyTo)
      implements Command {}

  record HashParams(ActorRef<Integer> replyTo) implements Command {}

  record Allocate(int bytes, ActorRef<byte[]> replyTo) implements Command {}

  /** Sends a message by name to rank 1, and replies with the exception. */
  record Send(int bytes, ActorRef<String> replyTo) implements Command {}

  record Crash() implements Command {}

  record Point(long x) implements MeshSerializable {}

  private static Behavior<Command> holder(SpawnContext spawn, double[] params) {
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Return request) {
        request.replyTo().tell(request.value());
      } else if (command instanceof HashParams request) {
        request.replyTo().tell(Arrays.hashCode(params));
      } else if (command instanceof Allocate request) {
        request.replyTo().tell(new byte[request.bytes()]);
      } else if (command instanceof Send request) {
        request.replyTo().tell(send(spawn, request.bytes()));
      } else {
        throw new IllegalStateException("crashes as requested");
      }
      return Behaviors.same();
    });
  }

  private static String send(SpawnContext spawn, int bytes) {
    try {
      spawn
          .ports()
          .send(
              spawn.proc().world().proc(1).actor(spawn.meshName(), 0),
              new Return(new byte[bytes], null));
      return "sent";
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  @BeforeAll
  static void start() {
    local =
        LocalMesh.start(
            2,
            ConfigFactory.parseMap(Map.of("mesh.max-message-size", LIMIT + "B"))
                .withFallback(ConfigFactory.defaultApplication()));
  }

  @BeforeEach
  void spawn() {
    world =
        get(
            local
                .mesh()
                .createWorld(WorldSpec.named("values" + worlds++).withShape("host=2,slot=1")));
    holders = get(world.spawn("holder", TYPE, new double[0]));
  }

  @AfterEach
  void stop() {
    get(world.stop());
  }

  @Test
  @DisplayName("VA-2: arrays, scalars and records are messages and replies")
  void arraysScalarsAndRecordsAreMessagesAndReplies() {
    List<Object> values =
        List.of(new double[] {1.5}, new float[100_000], "a", 2.5f, 1L, new Point(1));

    for (Object value : values) {
      Gathered<Object> replies =
          get(holders.ask(Object.class, replyTo -> new Return(value, replyTo)).gather());

      assertThat(replies.valuesOrThrow().values().toArray()).isEqualTo(new Object[] {value, value});
    }
  }

  @Test
  @DisplayName("VA-2: a StatusReply needs content with a binding, and the refusal gives the remedy")
  void aStatusReplyNeedsContentWithABinding() {
    PayloadCodec codec = new PayloadCodec(local.system());
    StatusReply<Point> point = StatusReply.success(new Point(1));

    assertThat(codec.decode(codec.encode(point), Object.class)).isEqualTo(point);
    assertThatThrownBy(() -> codec.encode(StatusReply.success(1.5)))
        .hasMessageContaining(MeshSerializable.class.getName());
  }

  @Test
  @DisplayName("a message or parameter above the limit fails at the sender on every path")
  void aValueAboveTheLimitFailsAtTheSender() {
    byte[] large = new byte[LIMIT];

    assertThatThrownBy(() -> holders.cast(new Return(large, null))).hasMessageContaining(TOO_LARGE);
    assertThatThrownBy(() -> get(holders.ask(Object.class, to -> new Return(large, to)).gather()))
        .hasMessageContaining(TOO_LARGE);
    assertThatThrownBy(() -> get(world.spawn("other", TYPE, new double[LIMIT / 8])))
        .hasMessageContaining(TOO_LARGE);
    assertThat(get(holders.at(0).ask(String.class, to -> new Send(LIMIT, to)).one()))
        .contains(TOO_LARGE);
  }

  @Test
  @DisplayName("a reply of the largest size arrives, and a larger one fails its ask")
  void aReplyAboveTheLimitFailsItsAsk() {
    Gathered<byte[]> largest =
        get(holders.ask(byte[].class, replyTo -> new Allocate(LIMIT - 1, replyTo)).gather());
    Gathered<byte[]> larger =
        get(holders.ask(byte[].class, replyTo -> new Allocate(LIMIT, replyTo)).gather());

    assertThat(largest.valuesOrThrow().values()).allMatch(reply -> reply.length == LIMIT - 1);
    assertThat(larger.failures()).anyMatch(failure -> failure.contains(TOO_LARGE));
  }

  @Test
  @DisplayName("parameters of the largest size reach first and restarted members")
  void largeParametersReachAllMembers() {
    double[] params = new Random(1).doubles(LIMIT / 8 - 1).toArray();
    int hash = Arrays.hashCode(params);
    CompletableFuture<MemberReplacement> replaced = new CompletableFuture<>();
    Ownership ownership = Ownership.restartOnFailure().withReplacementListener(replaced::complete);
    ActorMesh<Command> all = get(world.spawn("large", TYPE, params, ownership));
    Arrays.fill(params, 0);

    all.at(1).cast(new Crash());
    get(replaced);

    assertThat(get(all.ask(Integer.class, HashParams::new).gather()).valuesOrThrow().values())
        .containsExactly(hash, hash);
  }
}
