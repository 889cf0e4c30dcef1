package io.rankmesh.cli.run;

import com.typesafe.config.Config;
import io.rankmesh.Mesh;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a {@link Run} runs: a program on each rank, or a Java application. */
sealed interface Workload extends AutoCloseable permits ProgramJob, ApplicationJob {
  /**
   * Starts the parts of the job that need no running mesh.
   *
   * @param client see {@link RunMesh#client}
   */
  void launch(Config client) throws IOException;

  /** Starts the rest of the job, and returns its exit code. Fails if the job can't run. */
  CompletableFuture<Integer> start(Mesh mesh);

  /** Observes the output of the ranks. Must not block. */
  default void onOutput(Mesh mesh, RankOutput output) {}

  /** Returns whether the driver, or all programs, have started. */
  boolean hasStarted();

  /** Asks the job to exit, as SIGTERM does. */
  void terminate(@Nullable Mesh mesh);

  /** Returns whether the job fails if output of this rank is missing. Call it after the exit. */
  boolean needsOutputOf(ProcId rank);

  /** Returns the process of the job that is not a rank, once it has been launched. */
  Optional<Process> driver();

  /** Kills the driver if it is still running. */
  @Override
  void close();
}
