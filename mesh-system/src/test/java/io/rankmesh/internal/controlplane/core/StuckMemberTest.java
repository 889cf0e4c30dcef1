package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A service whose world is stopped while its member ignores an interrupt. */
class StuckMemberTest {
  private static final Map<WorldId, Shape> SERVICE = Map.of(TRAIN, Shape.parse("part=1"));

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Effect.StopWorldOnHost stop;

  @BeforeEach
  void stopTheWorldOnA() {
    hosts.join(SERVICE, "1", "a");
    hosts.join(SERVICE, "1", "b");
    scene.stopAndWait(1, TRAIN);
    stop = scene.all(Effect.StopWorldOnHost.class).get(0);
    scene.answers(TRAIN.proc(0));
    hostAnswers(List.of(TRAIN.proc(0)));
  }

  private void hostAnswers(List<ProcId> stuck) {
    HostStopResult result =
        HostStopResult.of("a", List.of(), stuck.stream().map(StuckMemberTest::cause).toList());
    scene.effectsOf(core -> core.hosts().stopped(stop, result, scene.now));
  }

  private static WorldCause.CannotStop cause(ProcId proc) {
    return new WorldCause.CannotStop("a", proc, "handling Query");
  }

  private void hostsReport() {
    hosts.declare("a", SERVICE);
    hosts.declare("b", SERVICE);
  }

  @Test
  @DisplayName("SA-26: a service starts again only when its stuck member has ended")
  void theServiceWaitsForTheMember() {
    hostsReport();
    hostAnswers(List.of(TRAIN.proc(0)));
    assertThat(scene.snapshots()).isEmpty();

    hostAnswers(List.of());
    hosts.obey();
    assertThat(hosts.layout()).isEqualTo("a");
  }

  @Test
  void theReportOfTheStopAndTheLastStateNameTheMember() {
    assertThat(scene.all(Effect.Reply.class).get(0).report().unresponsive())
        .singleElement()
        .asString()
        .contains("train[0]");
    assertThat(scene.all(Effect.Archive.class).get(0).last().state().causes().others())
        .containsExactly(cause(TRAIN.proc(0)));
  }

  @Test
  void theStuckMemberOfAnotherServiceDoesNotCount() {
    hostAnswers(List.of(Scene.EVAL.proc(0)));

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName("SA-26: the next control plane waits for the stuck member too")
  void theWaitOutlastsATakeover() {
    scene.movesControlPlane();
    hostsReport();

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.all(Effect.StopWorldOnHost.class)).hasSize(1);
  }

  @Test
  void theWaitEndsWithTheNode() {
    hosts.remove("a");
    scene.programsHaveEnded(TRAIN);

    hosts.obey();
    assertThat(hosts.layout()).isEqualTo("b");
  }

  @Test
  void aDrainedHostStaysUntilItCanReportTheEndOfTheMember() {
    ChangeReply drain = scene.forceDrain("a");
    assertThat(scene.all(Effect.StopHost.class)).isEmpty();
    assertThat(scene.remaining(drain)).singleElement().asString().contains("train");

    hostAnswers(List.of());
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);
  }
}
