package io.rankmesh.chaos.workload;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The worlds of a run. */
public final class Worlds {
  /** A world on two hosts. Ranks 0 and 1 share a JVM, and the others have one each. */
  public static final WorldId RING = new WorldId("ring");

  /** The number of ranks in {@link #RING}. */
  public static final int RING_SIZE = 4;

  /** A world with all ranks in the JVM of one host. */
  public static final WorldId GRID = new WorldId("grid");

  private static final int GRID_SIZE = 8;

  /** A world of programs. It leaves one host spare. */
  private static final WorldId LOOP = new WorldId("loop");

  private static final int LOOP_SIZE = 3;

  /** A world with one program, which is stopped and created again throughout the run. */
  public static final WorldId REUSED = new WorldId("reused");

  /** A limit that no run reaches. */
  private static final int RESTARTS = 1000;

  private static final Duration WINDOW = Duration.ofMinutes(5);

  private Worlds() {}

  /** Returns the specifications of the worlds that run throughout, with a recorder on each rank. */
  static Map<WorldId, WorldSpec> specs() {
    return Map.of(
        RING,
        restarting(RING.name())
            .withShape("host=2,slot=2")
            .withSharedJvms(3, "-Xmx384m", "-XX:TieredStopAtLevel=1"),
        GRID,
        restarting(GRID.name())
            .withShape("row=2,column=4")
            .withProcsPerHost(GRID_SIZE)
            .withLocalProcs(),
        LOOP,
        restarting(LOOP.name())
            .withShape("host=" + LOOP_SIZE)
            .withProcsPerHost(1)
            .withProgram("python3", "-c", RecorderProgram.SOURCE));
  }

  /** Returns a specification whose lost ranks are always restarted. */
  static WorldSpec restarting(String name) {
    return WorldSpec.named(name).withRespawn(RESTARTS, WINDOW);
  }

  /** Returns the world, if it exists. */
  static Optional<WorldSnapshot> find(WorldId id, SystemSnapshot snapshot) {
    return snapshot.worlds().stream().filter(world -> world.world().equals(id)).findFirst();
  }

  static List<WorldId> ids() {
    return List.of(RING, GRID, LOOP);
  }

  /** Returns whether the ranks of this world run actors, and so exchange messages. */
  public static boolean hasActors(WorldId world) {
    return !world.equals(LOOP) && !world.equals(REUSED);
  }

  /** Returns the number of ranks of this world. */
  public static int sizeOf(WorldId world) {
    return Map.of(RING, RING_SIZE, GRID, GRID_SIZE, LOOP, LOOP_SIZE).get(world);
  }

  /** Returns each rank that runs an actor. */
  static List<ProcId> procs() {
    return Stream.of(RING, GRID)
        .flatMap(world -> IntStream.range(0, sizeOf(world)).mapToObj(world::proc))
        .toList();
  }

  /** Returns the recorder of this rank. */
  static ActorId recorder(ProcId proc) {
    return proc.actor(Recorder.NAME, 0);
  }
}
