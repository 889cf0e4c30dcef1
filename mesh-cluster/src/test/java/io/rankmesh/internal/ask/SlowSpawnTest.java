package io.rankmesh.internal.ask;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import io.rankmesh.Ownership;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.client.ScriptedControlPlane;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.supervision.MemberSpawner;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage.KeepaliveGetState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A spawn on two ranks, one of which takes long to receive its parameters. */
class SlowSpawnTest {
  private static final Optional<String> SPAWN = Optional.of("spawn");

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit =
      SynchronousKits.create(
          "mesh.client.advanced.spawn-timeout = 1h", "mesh.tolerated-outage = 1d");

  private final ProbeProc<ProcMessage> fast = agent(0);
  private final ProbeProc<ProcMessage> slow = agent(1);

  @Test
  @DisplayName("AM-6: the first members get keepalives until the last one has started")
  void keepalivesAreSentDuringASpawn() {
    var spawned = spawner().spawn();
    Gspawn first = fast.probe.expectMessageClass(Gspawn.class);
    Gspawn last = slow.probe.expectMessageClass(Gspawn.class);
    Duration timeout = first.expiresAfter().orElseThrow();
    var renewal =
        new KeepaliveGetState(new ResourceName("a"), SPAWN, timeout, kit.system().ignoreRef());
    confirm(first, 0);

    for (int i = 0; i < 4; i++) {
      ManualTime.get(kit.system()).timePasses(timeout.dividedBy(3).plusSeconds(1));
      fast.probe.expectMessage(renewal);
    }

    confirm(last, 1);
    assertThat(Waiting.get(spawned).failure()).isNotDone();
  }

  private void confirm(Gspawn spawn, int rank) {
    var proc = Events.rank(rank);
    spawn
        .replyTo()
        .tell(
            new GspawnResult.Success(
                proc.rank(), proc.actor("a", 0), kit.system().deadLetters(), Instant.EPOCH));
  }

  private MemberSpawner spawner() {
    WorldSnapshot snapshot = Events.world(List.of(fast.info(), slow.info()));
    WorldClient world = new ScriptedControlPlane(kit, snapshot).world();
    Slice ranks =
        Slice.all(snapshot.shape())
            .select(snapshot.shape().dimensions().get(0).name(), Selection.list(0, 1));
    return new MemberSpawner(
        world,
        ranks,
        "a",
        "type",
        world.router().codec().encode("weights"),
        Optional.empty(),
        Ownership.stopAllOnFailure(),
        SPAWN);
  }

  private ProbeProc<ProcMessage> agent(int rank) {
    return new ProbeProc<>(
        kit, Events.rank(rank).actor(ProcMessage.AGENT_NAME, 0), ProcMessage.class);
  }
}
