package io.rankmesh.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.protocol.JoinLocalReply;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage.SpawnProc;
import io.rankmesh.protocol.host.HostMessage.StopProcs;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.system.SystemMessage.JoinLocal;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Messages that concern 100,000 procs of a host at once, with any distribution of ranks. */
class LargeWorldsOnTheWireTest {
  private static final int FRAME_BYTES = 256 * 1024;
  private static final int RANKS = 200_000;
  private static final WorldId TRAIN = new WorldId("train");
  private static final MeshWire wire = MeshWire.SHARED;
  private static ActorRef<?> someone;

  @BeforeAll
  static void start() {
    someone = wire.someone();
  }

  /** Returns adjacent ranks, and ranks that are scattered as much as possible. */
  static List<RankSet> ranks() {
    return List.of(
        RankSet.range(RANKS / 2, RANKS),
        RankSet.of(IntStream.range(0, RANKS / 2).map(i -> 2 * i)),
        RankSet.of(IntStream.range(0, RANKS).filter(i -> i % 64 < 32)));
  }

  @ParameterizedTest
  @MethodSource("ranks")
  void startRequestsFitAFrame(RankSet ranks) {
    ProcIncarnations procs = new ProcIncarnations(TRAIN, ranks, 4711);

    fits(
        new SpawnProc(
            new Epoch(1),
            new Environment.Local(),
            procs,
            WorldUid.random(),
            Shape.of(RANKS),
            RANKS,
            Optional.empty(),
            true,
            Duration.ofSeconds(30),
            Optional.empty(),
            RankSet.none(),
            someone.unsafeUpcast()));
  }

  @ParameterizedTest
  @MethodSource("ranks")
  void stopResultsFitAFrame(RankSet ranks) {
    List<ProcTermination> ended = ranks.stream().mapToObj(LargeWorldsOnTheWireTest::end).toList();

    HostStopResult result = HostStopResult.of("akka://mesh@127.0.0.1:25520", ended, List.of());

    fits(result);
    List<ProcTermination> read = result.each().toList();
    assertThat(read).hasSameSizeAs(ended);
    assertThat(Set.copyOf(read).equals(Set.copyOf(ended))).as("the same ends").isTrue();
  }

  @ParameterizedTest
  @MethodSource("ranks")
  void joinsFitAFrame(RankSet ranks) {
    RankSet some = RankSet.of(ranks.stream().limit(10_000));
    List<Integer> uids =
        new Random(1).ints(some.size(), Integer.MIN_VALUE, Integer.MAX_VALUE).boxed().toList();

    fits(
        new JoinLocal(
            new ProcIncarnations(TRAIN, some, 4711),
            1,
            "akka://mesh@127.0.0.1:25520",
            4711,
            Labels.none(),
            new ProcAddress("akka://mesh@127.0.0.1:25520/system/mesh-host"),
            uids,
            someone.unsafeUpcast()));
  }

  @ParameterizedTest
  @MethodSource("ranks")
  void theAnswerToJoinsFitsAFrame(RankSet ranks) {
    fits(
        new JoinLocalReply(
            new ProcIncarnations(TRAIN, ranks, 4711),
            new Epoch(1),
            new ProcIncarnations(TRAIN, RankSet.none(), 4711),
            Optional.empty()));
  }

  @ParameterizedTest
  @MethodSource("ranks")
  void stopRequestsFitAFrame(RankSet ranks) {
    ProcIncarnations procs = new ProcIncarnations(TRAIN, ranks, 4711);

    fits(new StopProcs(new Epoch(1), procs, Duration.ofSeconds(5), "a test"));
  }

  private static ProcTermination end(int rank) {
    return rank % 1000 == 0
        ? new ProcTermination(TRAIN.proc(rank), new Outcome.Abandoned(), Step.KILLED)
        : new ProcTermination(TRAIN.proc(rank), new Outcome.Exited(0), Step.STOPPED);
  }

  private static void fits(Object message) {
    wire.verify(message);
    assertThat(wire.write(message)).hasSizeLessThan(FRAME_BYTES);
  }
}
