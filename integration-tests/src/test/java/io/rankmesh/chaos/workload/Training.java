package io.rankmesh.chaos.workload;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.InstanceId;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * A job with checkpoints that runs until the instances stop sending. Its result depends on each
 * step of each rank. Faults may fail it, and it is then run again with the same directory.
 */
public final class Training implements Activity {
  private static final int RANKS = 2;
  private static final long STEP_MS = 100;
  private static final int LENGTH = 50_000;
  private static final int STEPS_A_CHECKPOINT = 20;

  /** A job that has made no step for this long is not at rest. */
  private static final long STALLED_MS = 4_000;

  private final Mesh mesh;
  private final Path checkpoints = FactLog.directory().resolve("checkpoints");
  private final FactLog log = FactLog.ofThisProcess();
  private volatile boolean isRunning;
  private boolean hasResult;

  /** The state of one rank. */
  record Model(long step, long value) implements MeshSerializable {
    static Model initial(int rank) {
      return new Model(0, rank + 1);
    }

    Model next(long sumOfAllRanks) {
      return new Model(step + 1, (31 * value + sumOfAllRanks + step) % Integer.MAX_VALUE);
    }
  }

  Training(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Returns the result of an undisturbed job with this many steps. */
  public static long resultOf(long steps) {
    List<Model> models = IntStream.range(0, RANKS).mapToObj(Model::initial).toList();
    for (long step = 0; step < steps; step++) {
      long sum = sumOf(models);
      models = models.stream().map(model -> model.next(sum)).toList();
    }
    return sumOf(models);
  }

  private static long sumOf(List<Model> models) {
    return models.stream().mapToLong(Model::value).sum();
  }

  @Override
  public void round() throws InterruptedException {
    WorldSpec spec = Worlds.restarting("training").withShape("host=" + RANKS).withProcsPerHost(1);
    mesh.stop(spec.id()).join();
    World world = mesh.createWorld(spec).join();
    String job = InstanceId.of("job");
    writeJobId(job);
    var result = Compute.on(world).withCheckpoints(checkpoints).run(Training::train);
    isRunning = true;
    while (!result.isDone()) {
      Thread.sleep(STEP_MS);
      if (Order.LOSE_CHECKPOINTS.take()
          && checkpoints.toFile().renameTo(new File(checkpoints + "-" + UUID.randomUUID()))) {
        Population.await("restart of the job's ranks", world.restart());
      }
    }
    isRunning = false;
    try {
      List<Model> models = result.join().values();
      log.add(new Fact.Computed(job, models.get(0).step(), sumOf(models)));
      hasResult = true;
    } catch (CompletionException e) {
      log.add(new Fact.GaveUp(job, e.getCause().toString()));
      throw e;
    }
  }

  @Override
  public void finish() throws InterruptedException {
    if (!hasResult) {
      round();
    }
  }

  @Override
  public Optional<String> unrest() {
    if (!isRunning) {
      return Optional.of("the job is not running");
    }
    boolean advances = System.currentTimeMillis() - progress().toFile().lastModified() < STALLED_MS;
    return advances ? Optional.empty() : Optional.of("the job makes no progress");
  }

  /** Returns the file that the first rank writes in each step. */
  private static Path progress() {
    return FactLog.directory().resolve("progress");
  }

  /** A function that captured the id would not be the one that wrote the checkpoints. */
  private static void writeJobId(String job) {
    try {
      Files.writeString(FactLog.directory().resolve("job"), job);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Model train(RankContext rank) throws InterruptedException, IOException {
    String job = Files.readString(FactLog.directory().resolve("job"));
    FactLog.ofThisProcess().add(new Fact.Attempted(job, rank.attempt()));
    Model model = rank.restore(Model.class).orElse(Model.initial(rank.index()));
    while (rank.allReduce(Phase.now().isSending() ? 0 : 1, Op.SUM) == 0) {
      Thread.sleep(STEP_MS);
      model = model.next(sum(rank, model.value()));
      if (rank.index() == 0) {
        Files.writeString(progress(), Long.toString(model.step()));
      }
      if (model.step() % STEPS_A_CHECKPOINT == 0) {
        rank.checkpoint(model);
        if (rank.index() == 0) {
          FactLog.ofThisProcess().add(new Fact.Checkpointed(job, rank.attempt(), model.step()));
        }
      }
    }
    return model;
  }

  /** Adds up many copies of the values, so that faults strike while data is in flight. */
  private static long sum(RankContext rank, long value) {
    long[] copies = new long[LENGTH];
    Arrays.fill(copies, value);
    return Arrays.stream(rank.allReduce(copies, Op.SUM)).sum() / LENGTH;
  }
}
