package io.rankmesh.internal.supervision;

import static io.rankmesh.internal.client.Events.failure;
import static io.rankmesh.internal.client.Events.rank;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshFailure;
import io.rankmesh.Ownership;
import io.rankmesh.Restarts;
import io.rankmesh.StopReport;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.client.ScriptedControlPlane;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The mesh train.a with members on ranks 0 to 2 and its supervisor. */
public final class SupervisedMesh {
  public static final Duration OWNER_TIMEOUT = Duration.ofSeconds(30);
  public static final Duration RETRY = Duration.ofSeconds(2);

  private final ActorTestKit kit;

  public final CompletableFuture<MeshFailure> failure = new CompletableFuture<>();
  public final CompletableFuture<Done> stopped = new CompletableFuture<>();
  public final TestProbe<Object> observer;
  public final TestProbe<Duration> keepalives;
  public final TestProbe<String> stops;
  public final TestProbe<MemberFailure> reported;
  public final TestProbe<MemberReplacement> replaced;
  public final TestProbe<Start> starts;
  private final ScriptedControlPlane controlPlane;
  private final WorldWatch watch;

  /** A request to restart a member. */
  public record Start(ProcId proc, CompletableFuture<MeshMember> started) {}

  private final class Calls implements MemberCalls {
    @Override
    public void keepAlive(Duration timeout) {
      keepalives.ref().tell(timeout);
    }

    @Override
    public CompletableFuture<MeshMember> restart(ProcId proc, long incarnation) {
      CompletableFuture<MeshMember> start = new CompletableFuture<>();
      starts.ref().tell(new Start(proc, start));
      return start;
    }

    @Override
    public CompletableFuture<?> stop() {
      stops.ref().tell("stop");
      return stopped;
    }

    @Override
    public CompletableFuture<StopReport> stopGracefully(Consumer<CompletableFuture<?>> onStop) {
      onStop.accept(stop());
      return new CompletableFuture<>();
    }
  }

  public SupervisedMesh(ActorTestKit kit) {
    this.kit = kit;
    controlPlane =
        new ScriptedControlPlane(kit, Events.world(Events.ALIVE, Events.ALIVE, Events.ALIVE));
    watch = controlPlane.world().watch();
    observer = kit.createTestProbe();
    keepalives = kit.createTestProbe();
    stops = kit.createTestProbe();
    reported = kit.createTestProbe();
    replaced = kit.createTestProbe();
    starts = kit.createTestProbe();
  }

  public ActorRef<MeshSupervisor.Command> supervise(Ownership ownership) {
    return kit.spawn(supervisor(ownership));
  }

  public Behavior<MeshSupervisor.Command> supervisor(Ownership ownership) {
    List<MeshMember> members = IntStream.range(0, 3).mapToObj(i -> member(i, 1)).toList();
    return MeshSupervisor.create(
        new MeshSupervisor.Settings(
            "train.a",
            members,
            ownership,
            ownership.restarts().orElse(new Restarts(3, Duration.ofMinutes(5))),
            OWNER_TIMEOUT,
            RETRY,
            watch,
            new Calls()),
        () -> Runnable::run,
        failure,
        new CompletableFuture<>());
  }

  /**
   * Returns a member in this incarnation of its proc. The number is also its start time in seconds.
   */
  public static MeshMember member(int rank, long life) {
    return new MeshMember(rank(rank).actor("a", 0), Instant.ofEpochSecond(life), life);
  }

  /** Starts a supervisor whose listeners tell {@link #reported} and {@link #replaced}. */
  public ActorRef<MeshSupervisor.Command> superviseWithListeners(Ownership ownership) {
    return supervise(
        ownership
            .withFailureListener(reported.ref()::tell)
            .withReplacementListener(replaced.ref()::tell));
  }

  public void lose(int rank) {
    tell(Events.lost(rank, Events.KILLED));
  }

  public void place(int rank, long life) {
    tell(Events.joined(rank, life));
  }

  /** Returns the next restart request, which must be for this rank. */
  public CompletableFuture<MeshMember> expectStart(int rank) {
    Start start = starts.receiveMessage();
    assertThat(start.proc()).isEqualTo(rank(rank));
    return start.started();
  }

  /** Reports these changes of the world. */
  public void tell(WorldEvent.Change... changes) {
    controlPlane.publish(changes);
  }

  public void fail(int rank) {
    failAt(rank, 1);
  }

  /** Reports the failure of an actor of another mesh. */
  public void failAnother(int rank, long second) {
    tell(Events.failed(failure(rank, "b", "boom", second)));
  }

  public void failAt(int rank, long second) {
    tell(Events.failed(failure(rank, "a", "boom", second)));
  }

  /**
   * Waits until the supervisor has handled all earlier messages. At least one member must be down.
   */
  public void settle(ActorRef<MeshSupervisor.Command> supervisor) {
    settle(supervisor, 1);
  }

  /** Like {@link #settle(ActorRef)}, but expects at least this number of failed members. */
  public void settle(ActorRef<MeshSupervisor.Command> supervisor, int failed) {
    var failures = new CompletableFuture<List<MemberFailure>>();
    supervisor.tell(new MeshSupervisor.GetFailures(failures));
    assertThat(Waiting.get(failures)).hasSizeGreaterThanOrEqualTo(failed);
  }
}
