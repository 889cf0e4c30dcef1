package io.rankmesh.internal.ask;

import io.rankmesh.Gathered;
import io.rankmesh.MeshException;
import io.rankmesh.Reply;
import io.rankmesh.StopReport;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Status;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.proc.ResourceMessage.RankStatus;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Spawns, stops and inspects all actors that have the same name, through the agents of a world.
 *
 * @param spawnId the spawn whose actors are addressed; empty to address those of any spawn
 */
public record ActorCalls(WorldClient world, String name, Optional<String> spawnId) {
  /** Addresses the actors of any spawn. */
  public ActorCalls(WorldClient world, String name) {
    this(world, name, Optional.empty());
  }

  /**
   * Returns these ProcAgents as receivers whose requests, such as a stop, do not overtake earlier
   * messages to the actors.
   */
  private Receivers inOrder(Receivers agents) {
    return agents.inLane(Target.lane(world.id(), name));
  }

  /**
   * Spawns the actor on all agents or on none. If one spawn fails, the other actors are stopped.
   *
   * @param members all ranks of the actor mesh
   * @param expiresAfter how long the actor runs without a keepalive; empty if it runs until it is
   *     stopped
   */
  public CompletableFuture<List<GspawnResult.Success>> spawn(
      Receivers agents,
      Slice members,
      String type,
      Payload params,
      Optional<Duration> expiresAfter) {
    AskMessages<ProcMessage, GspawnResult> spawn =
        new AskMessages.OfAll<>(
            GspawnResult.class,
            replyTo ->
                new MeshAgentMessage.Gspawn(
                    type,
                    name,
                    params,
                    world.shape(),
                    Optional.of(members).filter(slice -> !slice.isAll()),
                    expiresAfter,
                    spawnId,
                    replyTo));
    return ask(inOrder(agents), spawn, world.settings().spawnTimeout())
        .thenCompose(this::allOrNone);
  }

  /**
   * Stops the actor on these ranks. Returns one outcome per rank, in rank order.
   *
   * <p>The request follows the messages that were sent to the actor before. An actor that hangs can
   * hold up these messages, so a rank that does not reply in time gets a second request, which
   * overtakes them. The member on that rank counts as aborted even if it stops at once, because it
   * misses the earlier messages.
   */
  public CompletableFuture<Gathered<StopReport.Outcome>> stop(IntStream ranks, Duration timeout) {
    Timeouts.check(timeout);
    Receivers agents = world.agents(ranks);
    return stop(inOrder(agents), timeout).thenCompose(first -> abortSilent(agents, first));
  }

  private CompletableFuture<Gathered<StopReport.Outcome>> abortSilent(
      Receivers agents, Gathered<StopReport.Outcome> first) {
    ValueMesh<Reply<StopReport.Outcome>> replies = first.replies();
    int[] silent =
        IntStream.range(0, agents.size()).filter(i -> isSilent(replies.get(i))).toArray();
    if (silent.length == 0) {
      return CompletableFuture.completedFuture(first);
    }
    return stop(world.agents(IntStream.of(silent).map(i -> agents.ranks()[i])), Duration.ZERO)
        .thenApply(second ->
            ValueMesh.of(
                agents.size(),
                i -> {
                  int again = Arrays.binarySearch(silent, i);
                  boolean hasReplied = again >= 0 && !isSilent(second.replies().get(again));
                  return hasReplied ? aborted(second.replies().get(again)) : replies.get(i);
                }))
        .thenApply(Gathered::new);
  }

  private static Reply<StopReport.Outcome> aborted(Reply<StopReport.Outcome> reply) {
    return reply.equals(new Reply.Value<>(StopReport.Outcome.STOPPED))
        ? new Reply.Value<>(StopReport.Outcome.ABORTED)
        : reply;
  }

  private static boolean isSilent(Reply<?> reply) {
    return reply instanceof Reply.Failure<?> failure
        && failure.cause() instanceof FailureCause.NoReply;
  }

  private CompletableFuture<Gathered<StopReport.Outcome>> stop(Receivers agents, Duration timeout) {
    AskMessages<ProcMessage, StopActorResult> stop =
        new AskMessages.OfEach<>(
            StopActorResult.class,
            (i, replyTo) ->
                new MeshAgentMessage.StopActor(
                    agents.member(i).owner().actor(name, 0),
                    spawnId,
                    timeout,
                    "requested by a client",
                    replyTo));
    return ask(agents, stop, timeout.plus(world.settings().stopMargin()))
        .thenApply(stopped -> new Gathered<>(stopped.replies().map(ActorCalls::outcome)));
  }

  private static Reply<StopReport.Outcome> outcome(Reply<StopActorResult> reply) {
    if (reply instanceof Reply.Failure<StopActorResult> failure) {
      return new Reply.Failure<>(failure.rank(), failure.cause(), failure.message());
    }
    StopActorResult result = ((Reply.Value<StopActorResult>) reply).value();
    if (result instanceof StopActorResult.Timeout) {
      return new Reply.Value<>(StopReport.Outcome.STILL_RUNNING);
    }
    if (result instanceof StopActorResult.NotFound) {
      return new Reply.Value<>(StopReport.Outcome.NOT_RUNNING);
    }
    return new Reply.Value<>(
        result instanceof StopActorResult.Aborted
            ? StopReport.Outcome.ABORTED
            : StopReport.Outcome.STOPPED);
  }

  /**
   * Stops the actor like {@link #stop} and summarizes the outcomes. Messages that wait for a
   * restarting member first get the same time to reach it.
   *
   * @param onStop receives the result when the requests to stop have been sent
   */
  public CompletableFuture<StopReport> stopReport(
      Slice ranks, Duration timeout, Consumer<CompletableFuture<?>> onStop) {
    return world
        .router()
        .outbox()
        .flush(world.members(name, ranks), timeout)
        .thenCompose(flushed -> {
          var stopped = stop(ranks.baseRanks(), timeout);
          onStop.accept(stopped);
          return stopped;
        })
        .thenApply(this::unlessTerminating)
        .thenApply(stopped ->
            StopReport.of(inOrderOf(ranks, stopped), rank -> actorOf(ranks, rank), timeout));
  }

  /**
   * Returns the status of the actor according to the agents of these ranks, by rank in the slice.
   */
  public CompletableFuture<ValueMesh<Status>> status(Slice ranks) {
    Receivers agents = world.agents(ranks.baseRanks());
    CachedWorld before = world.watch().state();
    AskMessages<ProcMessage, RankStatus> query =
        new AskMessages.OfAll<>(
            RankStatus.class,
            replyTo -> new ResourceMessage.GetRankStatus(new ResourceName(name), replyTo));
    return ask(agents, query, world.settings().inspectTimeout())
        .thenApply(this::unlessTerminating)
        .thenApply(all -> inOrderOf(ranks, all))
        .thenApply(replies ->
            ValueMesh.of(
                ranks.size(), rank -> status(actorOf(ranks, rank), replies.get(rank), before)));
  }

  /** Agents reply by ascending rank in the world, but a slice may list its ranks in any order. */
  private static <R> ValueMesh<Reply<R>> inOrderOf(Slice ranks, Gathered<R> ofAgents) {
    int[] ascending = ranks.baseRanks().sorted().toArray();
    return ValueMesh.of(
        ranks.size(),
        rank -> ofAgents.replies().get(Arrays.binarySearch(ascending, ranks.baseRank(rank))));
  }

  private ActorId actorOf(Slice ranks, int rank) {
    return world.id().proc(ranks.baseRank(rank)).actor(name, 0);
  }

  /** Throws if the replies would blame ranks for the termination of this node. */
  private <R> Gathered<R> unlessTerminating(Gathered<R> all) {
    if (all.replies().values().stream()
        .anyMatch(reply -> TerminationSink.isEffect(reply, world.lifetime()))) {
      throw world.lifetime().failure();
    }
    return all;
  }

  /**
   * @param before the world when the agent was asked
   */
  private Status status(ActorId actor, Reply<RankStatus> reply, CachedWorld before) {
    if (reply instanceof Reply.Failure<RankStatus> failure) {
      if (world.directory().locate(actor) instanceof Location.Gone gone
          && gone.why() instanceof FailureCause.MemberUnavailable) {
        return new Status.Failed(gone.why().toString());
      }
      boolean isNew = before.rank(failure.rank()).proc().isEmpty();
      if ((isNew || failure.cause().isPlanned()) && world.directory().locate(actor).mayComeBack()) {
        return new Status.Initializing();
      }
      return failure.cause() instanceof FailureCause.NoReply
          ? new Status.Timeout(world.settings().inspectTimeout())
          : new Status.Failed(failure.message());
    }
    var runs = ((Reply.Value<RankStatus>) reply).value().overlay().runs();
    Status status = runs.isEmpty() ? new Status.NotExist() : runs.get(0).value();
    return status instanceof Status.Failed failed
        ? new Status.Failed(failed.reason() + " in " + world.directory().nameOf(actor))
        : status;
  }

  private <R> CompletableFuture<Gathered<R>> ask(
      Receivers agents, AskMessages<ProcMessage, R> messages, Duration idleTimeout) {
    Duration perMib = world.settings().timeoutPerMib();
    return Gather.ask(
        world,
        world.controlPlaneClient().executor(),
        new Gather.Request<>(
            agents,
            messages,
            new AskTimeout(
                Timeouts.limited(idleTimeout.multipliedBy(ClientSettings.TOTAL_TO_IDLE_TIMEOUT)),
                perMib),
            new AskTimeout(Timeouts.limited(idleTimeout), perMib),
            /* waited= */ Duration.ZERO,
            /* session= */ Optional.empty(),
            /* caller= */ Optional.empty(),
            Fanout.ALL,
            ReplySink.gather(agents.size(), all -> all),
            Optional.empty()));
  }

  private static boolean isUnanswered(Reply<?> reply) {
    return reply instanceof Reply.Failure<?> failure
        && ProcUnavailableException.explains(failure.cause());
  }

  private static boolean isProcStopping(Reply<GspawnResult> reply) {
    return reply.fold(
        result -> result instanceof GspawnResult.Error error && error.isProcStopping(),
        failure -> false);
  }

  private CompletableFuture<List<GspawnResult.Success>> allOrNone(Gathered<GspawnResult> results) {
    List<String> errors = new ArrayList<>(results.failures());
    List<GspawnResult.Success> started = new ArrayList<>();
    for (Reply<GspawnResult> reply : results.replies().values()) {
      reply.fold(
          result ->
              result instanceof GspawnResult.Success success
                  ? started.add(success)
                  : errors.add(((GspawnResult.Error) result).text()),
          failure -> false);
    }
    if (errors.isEmpty()) {
      return CompletableFuture.completedFuture(started);
    }
    String text =
        "world %s: cannot spawn %s:%s".formatted(world.id(), name, ErrorText.indented(errors));
    List<Reply<GspawnResult>> replies = results.replies().values();
    boolean isStopping = replies.stream().anyMatch(ActorCalls::isProcStopping);
    MeshException failure =
        isStopping || replies.stream().anyMatch(ActorCalls::isUnanswered)
            ? new MeshException(text, new ProcUnavailableException(isStopping))
            : new MeshException(text);
    stopUnconfirmed(results);
    IntStream ranks = started.stream().mapToInt(actor -> actor.actorId().owner().rank().value());
    return Futures.attempt(stop(ranks, world.settings().stopTimeout()))
        .thenCompose(x -> CompletableFuture.failedFuture(failure));
  }

  /**
   * Sends a stop to the agents that did not answer a spawn, because they may still start the actor.
   * Does not wait for their replies. Does nothing without a spawn id, because the stop could then
   * hit another actor of the same name.
   */
  private void stopUnconfirmed(Gathered<GspawnResult> results) {
    if (spawnId.isPresent()) {
      IntStream ranks =
          results.replies().values().stream()
              .filter(Reply.Failure.class::isInstance)
              .mapToInt(reply -> ((Reply.Failure<?>) reply).rank());
      stop(inOrder(world.agents(ranks)), world.settings().stopTimeout());
    }
  }
}
