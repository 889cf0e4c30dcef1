package io.rankmesh.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.outputreader.OutputFeed;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Output and restarts of a world whose control plane does not answer for a while. */
@Tag("faults")
class SilentControlPlaneTest {
  /** More than a client sends to a silent control plane within its timeout. */
  private static final int MANY = 900;

  @AutoClose
  private static final LocalMesh LOCAL =
      LocalMesh.start(
          1,
          ConfigFactory.parseString(
                  """
                  mesh.client.advanced.subscription-renewal = 50ms
                  mesh.client.control-plane-timeout = 20s
                  """)
              .withFallback(ConfigFactory.defaultApplication()));

  private static final AtomicInteger PROXIES = new AtomicInteger();

  private final AtomicBoolean isSilent = new AtomicBoolean();
  private volatile Predicate<SystemMessage> last = message -> false; // before the silence
  private final AtomicInteger unanswered = new AtomicInteger();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  /** Passes messages to the control plane, unless that is silent. */
  private Behavior<SystemMessage> controlPlane() {
    TypedSelection<SystemMessage> real =
        NodeActors.receptionist(LOCAL.system(), LOCAL.mesh().address());
    return Behaviors.receiveMessage(message -> {
      if (isSilent.get()) {
        unanswered.incrementAndGet();
      } else {
        real.tell(message);
        if (last.test(message)) {
          isSilent.set(true);
        }
      }
      return Behaviors.same();
    });
  }

  private ControlPlaneClient client() {
    return new ControlPlaneClient(
        LOCAL.system(),
        LOCAL
            .system()
            .systemActorOf(controlPlane(), "proxy-" + PROXIES.incrementAndGet(), Props.empty()));
  }

  private void add(RankOutput event) {
    if (event instanceof RankOutput.Bytes some) {
      new String(some.bytes(), UTF_8).lines().forEach(lines::add);
    }
  }

  @Test
  @DisplayName("the output is followed while no control plane replies, and after that")
  void outlivesTheControlPlane(@TempDir Path directory) throws Exception {
    String script = "echo up; while [ ! -e $0/go ]; do sleep 0.05; done; echo down";
    World world =
        Waiting.get(
            LOCAL
                .mesh()
                .createWorld(
                    WorldSpec.named("quiet")
                        .withShape("slot=1")
                        .withProgram("sh", "-c", script, directory.toString())));
    CompletableFuture<Done> ended =
        OutputFeed.ofRanks(client(), SliceName.all(world.id()), 0, true, this::add)
            .whenTerminated();
    Waiting.until("the first line", () -> lines.contains("up"));

    isSilent.set(true);
    Waiting.until("silence", () -> ended.isDone() || unanswered.get() > MANY);
    assertThat(ended).isNotDone();
    Files.createFile(directory.resolve("go"));
    Waiting.until("the output of the host", () -> lines.contains("down"));
    isSilent.set(false);

    Waiting.get(ended);
    assertThat(lines).containsExactly("up", "down");
  }

  private CompletableFuture<List<ProcInfo>> restart(String world) {
    Waiting.get(LOCAL.mesh().createWorld(WorldSpec.named(world).withShape("slot=2")));
    last = message -> message instanceof SystemMessage.ApplyChange;
    return new ChangeRequests(client())
        .restart(SliceName.parse(world + "[1]"), Change.Restart::new);
  }

  @Test
  @DisplayName("SA-26: a restart completes, though the control plane is silent in between")
  void aRestartCompletesAfterSilence() {
    CompletableFuture<List<ProcInfo>> restarted = restart("patient");

    Waiting.until("silence", () -> unanswered.get() > 2);
    last = message -> false;
    isSilent.set(false);

    assertThat(Waiting.get(restarted))
        .singleElement()
        .extracting(proc -> proc.proc().toString())
        .isEqualTo("patient[1]");
  }
}
