package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.MeshCommands;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.ChangeReply;
import io.rankmesh.protocol.system.Generation;
import io.rankmesh.protocol.system.Progress;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends a {@link Change} and waits until the control plane has reached its generation, like {@code
 * kubectl rollout status}. It decides nothing, so the change does not depend on this client.
 */
public final class Rollout {
  /** The delay between polls is this part of the time so far, and so is the added latency. */
  private static final int POLLS_PER_ELAPSED_TIME = 10;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final Description description;
  private final Duration idleTimeout;
  private final CompletableFuture<RankSet> result;
  private final long startedAtNanos = AwakeClock.nanos();
  private List<String> remaining = List.of();

  /**
   * The words for a change in errors.
   *
   * @param world the world that changes; empty for a host
   */
  private record Description(String subject, String noun, Optional<WorldId> world) {
    /** Returns the command that shows the progress. */
    String watch(MeshCommands commands) {
      return world.map(its -> commands.line("world show", its)).orElse(commands.line("top"));
    }

    static Description ofWorld(WorldId world, String subject, String noun) {
      return new Description(subject, noun, Optional.of(world));
    }

    static Description ofHost(String node, String noun) {
      return new Description("host on " + node, noun, Optional.empty());
    }
  }

  private sealed interface Command {}

  private record Replied(ChangeReply reply, Throwable failure) implements Command {}

  private record Poll() implements Command {}

  private record Polled(Progress progress, Throwable failure) implements Command {}

  private record Stalled() implements Command {}

  private Rollout(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      Description description,
      Duration idleTimeout,
      CompletableFuture<RankSet> result) {
    this.context = context;
    this.timers = timers;
    this.client = client;
    this.description = description;
    this.idleTimeout = idleTimeout;
    this.result = result;
  }

  /** Restarts or moves the ranks of a slice. */
  public static CompletableFuture<List<ProcInfo>> restart(
      ControlPlaneClient client, SliceName where, Function<RankSet, Change> change) {
    return restart(client, where.world(), found -> Ranks.of(where, found), change);
  }

  /**
   * Restarts or moves ranks.
   *
   * @param select selects the ranks of the world
   * @param change builds the change of these ranks
   * @return the new procs of all ranks that were restarted
   */
  public static CompletableFuture<List<ProcInfo>> restart(
      ControlPlaneClient client,
      WorldId world,
      Function<WorldSnapshot, Ranks> select,
      Function<RankSet, Change> change) {
    WorldLookup lookup = new WorldLookup(client);
    return lookup
        .find(world)
        .thenCompose(
            before -> {
              RankSet ranks = RankSet.of(select.apply(before).requireAllIn(before).chosen());
              Change edit = change.apply(ranks);
              String subject = ranks.isEmpty() ? "world " + world : world + "[" + ranks + "]";
              String noun = edit instanceof Change.Move ? "move" : "restart";
              Duration timeout = idleTimeout(client, List.of(before));
              return start(client, edit, Description.ofWorld(world, subject, noun), timeout);
            })
        .thenApply(restarted -> new Ranks(restarted.stream().boxed().toList()))
        .thenCompose(restarted -> lookup.find(world).thenApply(restarted::joined));
  }

  /** Drains a host, and waits until it has shut down. */
  public static CompletableFuture<Done> drain(ControlPlaneClient client, Change.Drain drain) {
    Description description = Description.ofHost(drain.node(), "drain");
    return client
        .snapshot(SnapshotFilter.all())
        .thenCompose(all -> start(client, drain, description, idleTimeout(client, all.worlds())))
        .thenApply(none -> Done.getInstance());
  }

  /** Cancels the drain of a host. */
  public static CompletableFuture<Done> cancelDrain(ControlPlaneClient client, String node) {
    Description description = Description.ofHost(node, "cancellation of the drain");
    return start(client, new Change.CancelDrain(node), description, idleTimeout(client, List.of()))
        .thenApply(none -> Done.getInstance());
  }

  /** By default, this outlasts the timeout of the control plane, whose error says more. */
  static Duration idleTimeout(ControlPlaneClient client, List<WorldSnapshot> worlds) {
    return worlds.stream()
        .map(WorldSnapshot::gracePeriod)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO)
        .plus(client.settings().createWorldTimeout());
  }

  private static CompletableFuture<RankSet> start(
      ControlPlaneClient client, Change change, Description description, Duration idleTimeout) {
    CompletableFuture<RankSet> result = client.pending();
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers ->
                        new Rollout(context, timers, client, description, idleTimeout, result)
                            .applying(change)));
    client.start(behavior, "rollout");
    return result;
  }

  private Behavior<Command> applying(Change change) {
    context.pipeToSelf(client.apply(change), Replied::new);
    return Behaviors.receive(Command.class).onMessage(Replied.class, this::onReplied).build();
  }

  private Behavior<Command> onReplied(Replied replied) {
    if (replied.failure() != null) {
      return fail(
          "%s: it is unknown whether the %s was accepted; check `%s` before you try again"
                  .formatted(
                      description.subject(),
                      description.noun(),
                      description.watch(client.commands()))
              + TerminationCause.lines(List.of(replied.failure().getMessage())));
    }
    if (replied.reply() instanceof ChangeReply.Refused refused) {
      return fail(refused.refusal().toString());
    }
    return waiting(((ChangeReply.Accepted) replied.reply()).generation());
  }

  private Behavior<Command> waiting(Generation generation) {
    timers.startSingleTimer(new Stalled(), idleTimeout);
    poll(generation);
    return Behaviors.receive(Command.class)
        .onMessage(Poll.class, due -> poll(generation))
        .onMessage(Polled.class, this::onPolled)
        .onMessage(Stalled.class, stalled -> Behaviors.same()) // the next reply decides
        .build();
  }

  private Behavior<Command> poll(Generation generation) {
    context.pipeToSelf(client.progress(generation), Polled::new);
    return Behaviors.same();
  }

  private Behavior<Command> onPolled(Polled polled) {
    if (polled.failure() != null) {
      return stopWaiting("its progress is unknown", List.of(polled.failure().getMessage()));
    }
    if (polled.progress() instanceof Progress.Pending pending) {
      return onPending(pending.remaining());
    }
    if (polled.progress() instanceof Progress.Failed failed) {
      return fail(failed.reason());
    }
    result.complete(((Progress.Reached) polled.progress()).ranks());
    return Behaviors.stopped();
  }

  private Behavior<Command> onPending(List<String> lines) {
    if (!lines.equals(remaining)) {
      remaining = lines;
      timers.startSingleTimer(new Stalled(), idleTimeout);
    } else if (!timers.isTimerActive(new Stalled())) {
      return stopWaiting("has made no progress for " + idleTimeout.toMillis() + " ms", lines);
    }
    Duration delay = AwakeClock.since(startedAtNanos).dividedBy(POLLS_PER_ELAPSED_TIME);
    timers.startSingleTimer(
        new Poll(), Collections.min(List.of(delay, client.settings().retryInterval())));
    return Behaviors.same();
  }

  private Behavior<Command> stopWaiting(String why, List<String> details) {
    return fail(
        "%s: the %s continues, but %s; watch it with `%s`"
                .formatted(
                    description.subject(),
                    description.noun(),
                    why,
                    description.watch(client.commands()))
            + TerminationCause.lines(details));
  }

  private Behavior<Command> fail(String why) {
    result.completeExceptionally(new MeshException(why));
    return Behaviors.stopped();
  }
}
