package io.rankmesh.actor;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Runs the blocking code of an actor, finds its files, and reports its checkpoints and the peers
 * that it waits for. An actor gets it from {@link SpawnContext#runtime}. Thread-safe; no method
 * blocks.
 */
public interface ActorRuntime {
  /**
   * Runs code at once on a thread of its own, while the actor goes on handling messages. The number
   * of such threads is not limited, and each has a stack of 8 MB. Like a callback of a future, the
   * code must not touch the actor's state or its {@code ActorContext}.
   *
   * <p>The thread belongs to the actor: logs and {@code mesh stacks} name the actor, and the code
   * is cancelled when the actor terminates or does not stop in time. The stop does not wait for the
   * code. If it still runs after {@code mesh.proc.stop-actor-timeout}, a warning shows where.
   *
   * @param task what the code does, in a few words. Ranks with the same text are shown together.
   * @return completes when the code has returned. Fails with what the code throws, which is also
   *     logged and does not affect the actor. {@code cancel(true)} interrupts the code. Code that
   *     is cancelled before it starts never runs; nor does code of an actor that has terminated or
   *     whose host has lost its lease.
   */
  default Future<?> runBlocking(String task, Runnable code) {
    return runBlocking(task, Optional::empty, code);
  }

  /**
   * Runs code like {@link #runBlocking(String, Runnable)}, and reports which item of a sequence the
   * code is processing.
   *
   * @param detail what the code is working on, such as {@code item 17}. Called on any thread, and
   *     only when stacks are requested. Must not block or throw.
   */
  Future<?> runBlocking(String task, Supplier<Optional<String>> detail, Runnable code);

  /**
   * Reports which collectives the actor has entered and which peers it waits for, until the actor
   * terminates. An actor may have several reports.
   *
   * @param progress called on any thread: for stacks, for each sample of resource usage, and when
   *     the report is withdrawn. Must not block.
   * @return withdraws the report
   */
  Runnable reportProgress(Supplier<PeerProgress> progress);

  /**
   * Publishes a committed checkpoint as a {@link io.rankmesh.admin.WorldEvent.Checkpointed}. If
   * several members have written it together, only one of them should call this.
   *
   * <p>Events are limited to one per second. Of the calls within that interval, only the last is
   * reported, at the end of the interval or when the actor terminates. Delivery is at most once, so
   * any event can be missing, including the last.
   *
   * @param checkpoint names the checkpoint, for example by its path; truncated to 1,000 characters
   */
  void reportCheckpoint(String checkpoint);

  /**
   * Returns this JVM proc's own copy of a file or directory that was shipped with {@code
   * WorldSpec.withFile} or {@code mesh run --file}. The copy is deleted when the proc exits, unless
   * it was changed.
   *
   * @param name the last part of the path that was shipped, such as {@code model.onnx}
   * @throws IllegalArgumentException if the proc has no such file; the message lists its files
   */
  Path file(String name);

  /**
   * How far a member of an actor mesh has come in its communication with the other members. See
   * {@link ActorRuntime#reportProgress}.
   *
   * @param entered the number of collectives that it has entered, by {@linkplain
   *     PeerWait.Collective#group group}; a missing group counts as 0
   * @param waits the calls in which it waits now
   * @param waited how long it has waited for other members so far, including the current waits.
   *     Concurrent waits count once. Empty if this time should not be compared with that of the
   *     other members.
   */
  @JsonTypeName("runtime.peer-progress")
  record PeerProgress(Map<String, Long> entered, List<PeerWait> waits, Optional<Duration> waited) {
    public PeerProgress {
      entered = Map.copyOf(entered);
      waits = List.copyOf(waits);
    }
  }

  /**
   * A call in which an actor waits for other members of its actor mesh. Ranks are those of the
   * world.
   */
  @JsonTypeName("runtime.peer-wait")
  sealed interface PeerWait {
    /** Returns the call as people read it, such as {@code allReduce(float[1000], SUM)}. */
    String call();

    /** Returns how long the call has been waiting. Less than a second is normal work. */
    Duration age();

    /**
     * An operation that all members of a group must enter.
     *
     * @param group identifies the group among all groups of the actor mesh; never shown
     * @param number position among the collectives of the group, from 1
     * @param members the ranks of the group
     */
    @JsonTypeName("runtime.peer-wait.collective")
    record Collective(String group, long number, String call, RankSet members, Duration age)
        implements PeerWait {
      public Collective {
        if (number < 1) {
          throw new IllegalArgumentException(
              call + ": collectives are numbered from 1, but this one has number " + number);
        }
      }
    }

    /**
     * A call that waits for one peer, such as {@code receive(source 3, tag 0)}.
     *
     * @param peer the rank that it waits for
     */
    @JsonTypeName("runtime.peer-wait.message")
    record Message(String call, int peer, Duration age) implements PeerWait {
      public Message {
        if (peer < 0) {
          throw new IllegalArgumentException(call + ": " + peer + " is not a rank");
        }
      }
    }
  }
}
