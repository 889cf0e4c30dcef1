package io.rankmesh.internal.supervision;

import static io.rankmesh.internal.client.Events.KILLED;
import static io.rankmesh.internal.client.Events.REMOVED;
import static io.rankmesh.internal.client.Events.failure;
import static io.rankmesh.internal.client.Events.lost;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.FailurePolicy;
import io.rankmesh.MemberFailure;
import io.rankmesh.Restarts;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.cache.TerminationCause;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.client.WorldScript;
import io.rankmesh.internal.supervision.MeshSupervision.Next;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mesh train.a with members on ranks 0 to 2, each started at second 10. */
class MeshSupervisionTest {
  private static final Restarts LIMIT = new Restarts(1, Duration.ofMinutes(1));
  private static final TerminationCause EVICTED =
      new TerminationCause.Evicted(Events.causes("proc train[0] is gone"));

  private final WorldScript world =
      new WorldScript(
          Events.world(
              IntStream.range(0, 8).mapToObj(rank -> Events.proc(rank, 1, Events.ALIVE)).toList()));

  private long nowNanos;

  @Test
  @DisplayName("AM-7: each member's failure is reported once, even if its proc is lost later")
  void eachFailureIsReportedOnce() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_RANK);
    assertThat(changed(mesh, List.of(Events.failed(failure(0, "a", "boom", 10)))))
        .extracting(MemberFailure::toString)
        .containsExactly("train[0].a[0]: failed: boom");

    assertThat(changed(mesh, List.of(Events.failed(failure(0, "a", "boom", 11))))).isEmpty();
    assertThat(changed(mesh, List.of(lost(0, KILLED)))).isEmpty();
    assertThat(changed(mesh, List.of(lost(1, REMOVED)))).hasSize(1);
    assertThat(changed(mesh, List.of(lost(1, KILLED)))).isEmpty();
    assertThat(changed(mesh, List.of(Events.failed(failure(1, "a", "late", 12))))).isEmpty();
    assertThat(mesh.failures()).hasSize(2);
  }

  @Test
  @DisplayName("AM-7: failures of earlier meshes and of other actors are ignored")
  void otherFailuresAreIgnored() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_MESH);
    assertThat(
            changed(
                mesh,
                List.of(
                    Events.failed(failure(0, "a", "of a former mesh", 9)),
                    Events.failed(failure(0, "b", "of another mesh", 11)),
                    Events.failed(failure(7, "a", "of another rank", 11)))))
        .isEmpty();
    assertThat(changed(mesh, List.of(lost(7, KILLED)))).isEmpty();
    assertThat(mesh.afterFailures()).isEqualTo(Next.CONTINUE);
  }

  @Test
  @DisplayName("AM-7, SA-22: the failure of a lost proc contains its exit, world and rank")
  void aLostProcReportsItsExit() {
    MemberFailure failure = changed(mesh(FailurePolicy.FAIL_MESH), List.of(lost(2, KILLED))).get(0);

    assertThat(failure.toString()).isEqualTo("train[2].a[0]: proc train[2] was killed by signal 9");
    assertThat(failure.proc()).contains(KILLED);
    assertThat(failure.rank()).isEqualTo(2);
    assertThat(failure.world()).isEqualTo(Events.TRAIN);
  }

  @Test
  @DisplayName(
      "AM-7: FAIL_MESH stops the other members at the first failure, then fails with all failures")
  void failMeshStopsTheRest() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_MESH);
    changed(mesh, List.of(Events.failed(failure(1, "a", "boom", 11))));
    assertThat(mesh.afterFailures()).isEqualTo(Next.STOP_REST);
    assertThat(mesh.isKeptAlive()).isFalse();
    changed(mesh, List.of(Events.failed(failure(2, "a", "bang", 12))));
    assertThat(mesh.afterFailures()).as("it is being stopped").isEqualTo(Next.CONTINUE);
    assertThat(mesh.stopping()).as("it is being stopped").isFalse();

    assertThat(mesh.afterStop()).isEqualTo(Next.FAIL);
    assertThat(mesh.failure())
        .hasMessage(
            """
            train[1].a[0]: failed: boom
              so mesh train.a has failed
              then train[2].a[0]: failed: bang\
            """);
    assertThat(mesh.failure().first().rank()).isEqualTo(1);
  }

  @Test
  @DisplayName("AM-7: FAIL_RANK continues until the last member has failed")
  void failRankContinues() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_RANK);
    changed(mesh, List.of(Events.failed(failure(1, "a", "boom", 11))));
    changed(mesh, List.of(lost(0, KILLED)));
    assertThat(mesh.afterFailures()).isEqualTo(Next.CONTINUE);
    assertThat(mesh.isKeptAlive()).isTrue();

    changed(mesh, List.of(Events.failed(failure(2, "a", "bang", 12))));

    assertThat(mesh.afterFailures()).isEqualTo(Next.STOP_REST);
    assertThat(mesh.afterStop()).isEqualTo(Next.FAIL);
    assertThat(mesh.failure().failures()).hasSize(3);
  }

  @Test
  @DisplayName("AM-6: a stopped mesh terminates normally, even if a member fails during the stop")
  void aStopEndsInOrder() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_MESH);
    assertThat(mesh.stopping()).isTrue();
    assertThat(mesh.isKeptAlive()).isFalse();
    changed(mesh, List.of(Events.failed(failure(1, "a", "boom", 11))));

    assertThat(mesh.afterFailures()).isEqualTo(Next.CONTINUE);
    assertThat(mesh.afterStop()).isEqualTo(Next.STOPPED);
  }

  @Test
  @DisplayName("AM-6, SA-16: the meshes of a stopped world terminate normally")
  void aStoppedWorldEndsItsMeshesInOrder() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_RANK);
    changed(mesh, List.of(Events.failed(failure(1, "a", "boom", 11))));

    assertThat(mesh.worldTerminated(TerminationCause.STOPPED)).isEmpty();
    assertThat(mesh.afterStop()).isEqualTo(Next.STOPPED);
  }

  @Test
  @DisplayName("AM-7, SA-13: the eviction of a world fails the remaining members")
  void anEvictedWorldFailsItsMeshes() {
    MeshSupervision mesh = mesh(FailurePolicy.FAIL_RANK);
    changed(mesh, List.of(lost(0, KILLED)));

    assertThat(mesh.worldTerminated(EVICTED))
        .extracting(MemberFailure::toString)
        .containsExactly(
            "train[1].a[0]: the world was evicted: proc train[0] is gone",
            "train[2].a[0]: the world was evicted: proc train[0] is gone");
    assertThat(mesh.afterStop()).isEqualTo(Next.FAIL);
    assertThat(mesh.failure().first().rank()).isZero();
  }

  @Test
  @DisplayName("AM-7, SA-13: an eviction is named even if all members are waiting for a restart")
  void anEvictionIsNamedWithoutRunningMembers() {
    MeshSupervision mesh = mesh(FailurePolicy.REPLACE_RANK);
    changed(mesh, List.of(lost(0, KILLED), lost(1, KILLED), lost(2, KILLED)));

    assertThat(mesh.worldTerminated(EVICTED)).isEmpty();
    assertThat(mesh.failure()).hasMessageContaining("has failed: the world was evicted");
  }

  @Test
  @DisplayName(
      "AM-7: the termination of a world during a stop does not change the result of the mesh")
  void aWorldThatEndsMeanwhile() {
    MeshSupervision failing = mesh(FailurePolicy.FAIL_MESH);
    changed(failing, List.of(Events.failed(failure(1, "a", "boom", 11))));
    failing.afterFailures();
    assertThat(failing.worldTerminated(EVICTED)).isEmpty();
    assertThat(failing.afterStop()).isEqualTo(Next.FAIL);

    MeshSupervision stopping = mesh(FailurePolicy.FAIL_MESH);
    stopping.stopping();
    assertThat(stopping.worldTerminated(EVICTED)).isEmpty();
    assertThat(stopping.afterStop()).isEqualTo(Next.STOPPED);
  }

  @Test
  @DisplayName("AM-7: the message of a failure names equal failures of many members once")
  void theTextIsBounded() {
    List<MeshMember> members =
        IntStream.range(0, 500)
            .mapToObj(i -> new MeshMember(rank(i).actor("a", 0), at(10), 1))
            .toList();
    MeshSupervision mesh =
        new MeshSupervision(
            "train.a", world.state(), FailurePolicy.FAIL_RANK, members, LIMIT, () -> 0);
    mesh.worldTerminated(EVICTED);

    assertThat(mesh.failure())
        .hasMessage(
            """
            train[0].a[0]: the world was evicted: proc train[0] is gone, and 499 more ranks (1-499)
              so mesh train.a has failed\
            """);
    assertThat(mesh.failure().failures()).hasSize(500);
  }

  @Test
  @DisplayName("SA-14: the loss of its proc does not use up the restart limit of a member")
  void aLostProcDoesNotCount() {
    MeshSupervision mesh = mesh(FailurePolicy.REPLACE_RANK);
    ProcHealth silent = new ProcHealth.Expired(Optional.of("h"), true);
    long incarnation = 1;
    for (ProcHealth loss : List.of(silent, silent, KILLED)) {
      assertThat(changed(mesh, List.of(lost(0, loss)))).hasSize(1);
      changed(mesh, List.of(Events.joined(0, ++incarnation)));
      assertThat(mesh.takeDue()).containsKey(rank(0));
      mesh.restarted(new MeshMember(rank(0).actor("a", 0), at(10), incarnation));
    }

    changed(mesh, List.of(lost(0, KILLED)));

    assertThat(mesh.afterFailures()).isEqualTo(Next.CONTINUE);
  }

  @ParameterizedTest
  @CsvSource({"PT5M, PT5M, STOP_REST", "PT5M, PT5M1S, CONTINUE", "P365000D, P365D, STOP_REST"})
  @DisplayName("AM-7: only the failures within the window count toward the restart limit")
  void oldFailuresDoNotCount(Duration window, Duration between, Next next) {
    MeshSupervision mesh = mesh(FailurePolicy.REPLACE_RANK, new Restarts(1, window));
    changed(mesh, List.of(Events.failed(Events.failure(0, "a", "boom", 11))));
    mesh.takeDue();
    mesh.restarted(new MeshMember(rank(0).actor("a", 0), at(12), 1));

    nowNanos += between.toNanos();
    changed(mesh, List.of(Events.failed(Events.failure(0, "a", "boom", 13))));

    assertThat(mesh.afterFailures()).isEqualTo(next);
  }

  private List<MemberFailure> changed(MeshSupervision mesh, List<WorldEvent.Change> events) {
    events.forEach(world::apply);
    return mesh.observe(world.state(), IntStream.range(0, 8));
  }

  private MeshSupervision mesh(FailurePolicy policy) {
    return mesh(policy, LIMIT);
  }

  private MeshSupervision mesh(FailurePolicy policy, Restarts limit) {
    List<MeshMember> members =
        IntStream.range(0, 3)
            .mapToObj(i -> new MeshMember(rank(i).actor("a", 0), at(10), 1))
            .toList();
    return new MeshSupervision("train.a", world.state(), policy, members, limit, () -> nowNanos);
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }
}
