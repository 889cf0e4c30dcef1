package io.rankmesh.chaos.workload;

import akka.Done;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Creates missing worlds, and starts a recorder on each of their procs. Blocks. */
final class Population {
  private static final long PATIENCE_S = 8;
  private static final SnapshotFilter WORLDS =
      new SnapshotFilter(Worlds.ids(), Labels.none(), Labels.none());

  private final Mesh mesh;
  private final Casting casting;
  private final FactLog log = FactLog.ofThisProcess();
  private final Map<ProcId, Incarnation> recorders = new HashMap<>();
  private final Map<WorldId, Set<Incarnation>> castTo = new HashMap<>();

  Population(Mesh mesh, Casting casting) {
    this.mesh = mesh;
    this.casting = casting;
  }

  /**
   * Creates missing worlds and starts missing recorders.
   *
   * @return the state of each world, such as {@code ring LIVE, 4 of 4 recorders}
   */
  List<String> tend() throws InterruptedException {
    Optional<SystemSnapshot> snapshot = await("snapshot", mesh.snapshot(WORLDS));
    if (snapshot.isEmpty()) {
      return Worlds.ids().stream().map(world -> world + ": no control plane answers").toList();
    }
    log.add(new Fact.Reached(Milestone.ANSWERED, "snapshot"));
    for (Map.Entry<WorldId, WorldSpec> wanted : Worlds.specs().entrySet()) {
      if (Worlds.find(wanted.getKey(), snapshot.get()).isEmpty()) {
        await("request of world " + wanted.getKey(), mesh.requestWorld(wanted.getValue()));
      }
    }
    for (WorldSnapshot world : snapshot.get().worlds()) {
      if (Worlds.hasActors(world.world())) {
        tend(world);
      } else { // a program is its own recorder
        world.procs().forEach(proc -> recorders.put(proc.proc(), proc.incarnation()));
      }
    }
    return Worlds.ids().stream().map(world -> state(world, snapshot.get())).toList();
  }

  private void tend(WorldSnapshot world) throws InterruptedException {
    for (ProcInfo proc : world.procs()) {
      boolean isNew = !proc.incarnation().equals(recorders.get(proc.proc()));
      if (isNew && isAlive(proc)) {
        startRecorder(world.shape(), proc);
      }
    }
    Set<Incarnation> lives =
        world.procs().stream().map(ProcInfo::incarnation).collect(Collectors.toSet());
    if (world.status() instanceof WorldStatus.Live && !lives.equals(castTo.get(world.world()))) {
      await("handle of a world", mesh.world(world.world()))
          .ifPresent(found -> {
            casting.to(found);
            castTo.put(world.world(), new HashSet<>(lives));
          });
    }
  }

  /** Starts a recorder. Another client may already have started it. */
  private void startRecorder(Shape shape, ProcInfo proc) throws InterruptedException {
    Optional<?> started =
        await(
            "recorder on " + proc.proc(),
            new UnownedActors(mesh.system(), Duration.ofSeconds(PATIENCE_S))
                .spawn(shape, proc, Recorder.NAME, Recorder.TYPE, new Recorder.Params())
                .thenApply(result -> Done.getInstance())
                .exceptionallyCompose(Population::unlessItRuns));
    if (started.isPresent()) {
      recorders.put(proc.proc(), proc.incarnation());
    }
  }

  private static CompletionStage<Done> unlessItRuns(Throwable failure) {
    boolean runs = failure.getMessage() != null && failure.getMessage().contains("in use");
    return runs
        ? CompletableFuture.completedStage(Done.getInstance())
        : CompletableFuture.failedStage(failure);
  }

  private static boolean isAlive(ProcInfo proc) {
    return proc.health() instanceof ProcHealth.Alive;
  }

  private String state(WorldId id, SystemSnapshot snapshot) {
    return Worlds.find(id, snapshot)
        .map(world -> id + " " + world.status() + ", " + recordersOf(world))
        .orElse(id + " is not there");
  }

  private String recordersOf(WorldSnapshot world) {
    long running =
        world.procs().stream()
            .filter(proc -> proc.incarnation().equals(recorders.get(proc.proc())))
            .count();
    return running + " of " + Worlds.sizeOf(world.world()) + " recorders";
  }

  /**
   * Records each incarnation of a proc that the control plane knows. Returns false if there is no
   * answer.
   */
  boolean report() throws InterruptedException {
    Optional<SystemSnapshot> snapshot = await("report", mesh.snapshot(WORLDS));
    snapshot.stream()
        .flatMap(system -> system.worlds().stream())
        .flatMap(world -> world.procs().stream())
        .forEach(proc ->
            log.add(
                new Fact.Known(
                    proc.proc().toString(),
                    proc.incarnation().number(),
                    proc.incarnation().nodeUid(),
                    isAlive(proc))));
    return snapshot.isPresent();
  }

  /** Returns the result, or empty if the request failed or took too long. The caller repeats it. */
  static <T> Optional<T> await(String what, CompletionStage<T> stage) throws InterruptedException {
    return await(what, stage, PATIENCE_S);
  }

  static <T> Optional<T> await(String what, CompletionStage<T> stage, long patienceS)
      throws InterruptedException {
    try {
      return Optional.of(stage.toCompletableFuture().get(patienceS, TimeUnit.SECONDS));
    } catch (ExecutionException e) {
      String why = e.getCause() instanceof MeshException ? e.getCause().getMessage() : e.toString();
      System.out.println(what + ": " + why);
    } catch (TimeoutException e) {
      System.out.println(what + ": no answer in " + patienceS + " s");
    }
    return Optional.empty();
  }
}
