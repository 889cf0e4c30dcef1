package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.EffectQueries.askerAt;
import static io.rankmesh.internal.controlplane.core.Given.address;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Address requests of procs, and notifications about new addresses (RT-1 to RT-3). */
class RoutingTest {
  private static final ProcId ASKER = TRAIN.proc(0);
  private static final ProcId PROC = TRAIN.proc(1);
  private static final ProcId OTHER = TRAIN.proc(2);
  private static final ProcId CLIENT = WorldId.USER.proc(0);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldAndAClient() {
    scene.poolHosts("p");
    scene.create(TRAIN, 3, 3);
    scene.join(TRAIN, 3);
    scene.joinDetached(CLIENT, 1);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("RT-2: an address request is answered at its reply address")
  void anAddressRequestIsAnswered() {
    scene.asks(ASKER, PROC);

    assertThat(scene.effects())
        .containsExactly(tell(askerAt(ASKER), PROC, scene.incarnationOf(PROC)));
  }

  @Test
  @DisplayName("RT-2: a repeated address request is answered again")
  void aRepeatedRequestIsAnsweredAgain() {
    scene.asks(ASKER, PROC);
    scene.asks(ASKER, PROC);

    assertThat(scene.effects())
        .hasSize(2)
        .containsOnly(tell(askerAt(ASKER), PROC, scene.incarnationOf(PROC)));
  }

  static Stream<Arguments> missing() {
    return Stream.of(
        Arguments.of(TRAIN.proc(7), TRAIN.proc(7)),
        Arguments.of(EVAL.proc(0), EVAL),
        Arguments.of(WorldId.USER.proc(3), WorldId.USER.proc(3)),
        Arguments.of(WorldId.SYSTEM.proc(0), WorldId.SYSTEM));
  }

  @ParameterizedTest
  @MethodSource("missing")
  @DisplayName("RT-5: the answer for a missing proc or world contains the missing name")
  void theMissingNameIsReturned(ProcId proc, MeshName missing) {
    scene.asks(ASKER, proc);

    assertThat(scene.effects()).containsExactly(noSuchProc(proc, missing));
  }

  @Test
  @DisplayName("RT-5: the answer for an ended proc contains the proc and the cause")
  void anEndedProcIsMissing() {
    scene.exits(PROC, 1);
    scene.forgetEffects();
    scene.asks(ASKER, PROC);

    Optional<ProcLost> loss = Optional.of(new ProcLost(PROC, "exited with code 1"));
    assertThat(scene.effects())
        .containsExactly(
            new Effect.NotifyProcs(
                List.of(askerAt(ASKER)), new NoSuchProc(Scene.EPOCH, PROC, PROC, loss)));
  }

  @Test
  @DisplayName("RT-1: an unreachable proc keeps its address")
  void anUnreachableProcKeepsItsAddress() {
    scene.unreachable(Given.ownNode(PROC));
    scene.forgetEffects();
    scene.asks(ASKER, PROC);

    assertThat(scene.effects())
        .containsExactly(tell(askerAt(ASKER), PROC, scene.incarnationOf(PROC)));
  }

  static Stream<ProcId> strangers() {
    return Stream.of(EVAL.proc(0), CLIENT, WorldId.SYSTEM.proc(0), PROC);
  }

  @ParameterizedTest
  @MethodSource("strangers")
  @DisplayName(
      "RT-2: unknown procs, clients, the system and the proc itself are answered but not "
          + "subscribed")
  void someAreNotSubscribed(ProcId asker) {
    scene.asks(asker, PROC);
    assertThat(scene.effects())
        .containsExactly(tell(askerAt(asker), PROC, scene.incarnationOf(PROC)));
    scene.forgetEffects();
    scene.join(PROC, scene.incarnationOf(PROC) + 1);

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName("RT-2: an ended proc is answered but not subscribed")
  void anEndedProcIsNotSubscribed() {
    scene.exits(ASKER, 1);
    scene.asks(ASKER, PROC);
    scene.forgetEffects();
    scene.exits(PROC, 1);

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName("RT-3: only subscribers receive a new address, after an Unbind of the old one")
  void subscribersReceiveANewAddress() {
    scene.asks(ASKER, PROC);
    scene.asks(ASKER, OTHER);
    scene.asks(CLIENT, PROC);
    scene.forgetEffects();
    long next = scene.incarnationOf(PROC) + 1;
    scene.join(PROC, next);

    assertThat(scene.effects())
        .startsWith(
            new Effect.NotifyProcs(
                List.of(addressOf(ASKER)),
                new Unbind(Scene.EPOCH, PROC, Set.of(), Set.of(), Optional.empty())),
            tell(addressOf(ASKER), PROC, next));
    assertThat(scene.notifications()).hasSize(2);
  }

  @Test
  @DisplayName("RT-3: a subscriber receives each further address")
  void subscribersReceiveEachFurtherAddress() {
    scene.asks(ASKER, PROC);
    scene.join(PROC, scene.incarnationOf(PROC) + 1);
    scene.forgetEffects();
    scene.join(PROC, scene.incarnationOf(PROC) + 2);

    assertThat(scene.notifications())
        .contains(tell(addressOf(ASKER), PROC, scene.incarnationOf(PROC) + 2));
  }

  @Test
  @DisplayName("SA-2: a repeated join at the same address notifies no subscribers")
  void theSameAddressNotifiesNoSubscribers() {
    scene.asks(ASKER, PROC);
    scene.forgetEffects();
    scene.join(PROC, scene.incarnationOf(PROC));

    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("RT-3: a new incarnation of a subscriber is not subscribed")
  void aNewIncarnationIsNotSubscribed() {
    scene.asks(ASKER, PROC);
    scene.join(ASKER, scene.incarnationOf(ASKER) + 1);
    scene.forgetEffects();
    scene.join(PROC, scene.incarnationOf(PROC) + 1);

    assertThat(scene.notifications()).isEmpty();
  }

  private static Effect tell(ProcAddress recipient, ProcId of, long incarnation) {
    return new Effect.NotifyProcs(
        List.of(recipient),
        new UpdateAddress(
            Scene.EPOCH, of, new Incarnation(incarnation, 1), address(of, incarnation)));
  }

  private static Effect noSuchProc(ProcId proc, MeshName missing) {
    return new Effect.NotifyProcs(
        List.of(askerAt(ASKER)), new NoSuchProc(Scene.EPOCH, proc, missing, Optional.empty()));
  }

  private ProcAddress addressOf(ProcId proc) {
    return address(proc, scene.incarnationOf(proc));
  }
}
