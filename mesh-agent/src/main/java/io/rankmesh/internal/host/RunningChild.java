package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.protocol.proc.ProcMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** A proc that its host has started, either in the host's own JVM or as a process. */
sealed interface RunningChild {
  /** Sends SIGTERM to a process, or cancels a start that is still waiting. */
  void terminate();

  void kill();

  /** Returns whether the proc has begun to run. */
  boolean isLaunched();

  /** Returns the proc's agent, if it runs in the host's JVM. */
  default Optional<ActorRef<ProcMessage>> agentInHost() {
    return Optional.empty();
  }

  /** A LOCAL proc that waits for the lease of its host. */
  record WaitingChild(CompletableFuture<?> admission) implements RunningChild {
    @Override
    public void terminate() {
      kill();
    }

    @Override
    public void kill() {
      admission.cancel(false);
    }

    @Override
    public boolean isLaunched() {
      return false;
    }
  }

  /**
   * A LOCAL proc.
   *
   * @param abandon stops the agent and reports the exit of the proc
   */
  record LocalChild(ActorRef<ProcMessage> agent, Runnable abandon) implements RunningChild {
    /** Does nothing, because the proc has no process of its own. */
    @Override
    public void terminate() {}

    @Override
    public boolean isLaunched() {
      return true;
    }

    /**
     * Abandons the proc: one of its actors does not release its thread, and the JVM cannot force
     * the actor to do so.
     */
    @Override
    public void kill() {
      abandon.run();
    }

    @Override
    public Optional<ActorRef<ProcMessage>> agentInHost() {
      return Optional.of(agent);
    }
  }

  /**
   * A proc that runs as a process. Terminating or killing it cancels the launch if its code has not
   * arrived yet, and otherwise signals the process as soon as it has been launched.
   *
   * @param code the jars or files of the process's world
   * @param exit completes when the process has exited and its copies of shipped files are deleted
   * @param blocking executor for blocking calls
   * @param agentInHost the agent of a program that is ready; a JVM proc has its agent inside
   */
  record ProcessChild(
      CompletableFuture<List<Path>> code,
      CompletableFuture<ChildProcess> launched,
      CompletionStage<ProcExit> exit,
      Executor blocking,
      ProgramInput input,
      Optional<ActorRef<ProcMessage>> agentInHost)
      implements RunningChild {
    @Override
    public void terminate() {
      cancelLaunch();
      launched.thenAcceptAsync(ChildProcess::terminate, blocking);
    }

    @Override
    public void kill() {
      cancelLaunch();
      launched.thenAcceptAsync(ChildProcess::kill, blocking);
    }

    @Override
    public boolean isLaunched() {
      return launched.isDone();
    }

    void cancelLaunch() {
      code.completeExceptionally(new IOException("it was stopped before its code had arrived"));
    }

    /** Returns the process, if it has been launched. */
    Optional<ChildProcess> process() {
      return launched.isDone() && !launched.isCompletedExceptionally()
          ? Optional.of(launched.join())
          : Optional.empty();
    }
  }
}
