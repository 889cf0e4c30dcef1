package io.rankmesh.internal.controlplane;

import static io.rankmesh.internal.controlplane.ControlPlaneCommand.NO_REPLY;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.CreatorProbed;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.SubscriptionExpired;
import io.rankmesh.internal.controlplane.core.DurableCommits;
import io.rankmesh.internal.controlplane.core.StoredWorlds;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.Notification.Unavailable;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes the requests of clients and procs to {@link Worlds}, and builds the replies. A handler's
 * {@link Runnable} sends the reply, and runs once the changes are stored.
 */
public final class Requests {
  private static final Unavailable WRITE_WAITS =
      new Unavailable(
          "it is waiting until enough of its nodes can store its state; if this lasts, their"
              + " logs name the nodes or disks that it waits for");

  /** The number of reports of stops that are kept. That of a large world takes megabytes. */
  private static final int KEPT_REPORTS = 16;

  private final ControlPlaneSetup setup;
  private final WorldStore.StoredState initialState;
  private final Worlds worlds;
  private final DurableCommits commits;
  private final EffectRunner effects;
  private final Subscriptions subscriptions;
  private final LargeReplies replies;
  private final PayloadCodec codec;

  /** The stops whose callers wait for the outcome, with their worlds. */
  private final Map<SystemMessage.Stop, List<WorldId>> awaitedStops = new HashMap<>();

  /** The reports of the latest stops, oldest first, for callers whose reply is lost. */
  private final Map<SystemMessage.Stop, ShutdownReport> stopReports = new LinkedHashMap<>();

  public Requests(
      ControlPlaneSetup setup,
      WorldStore.StoredState initialState,
      Worlds worlds,
      DurableCommits commits,
      EffectRunner effects,
      Subscriptions subscriptions,
      PayloadCodec codec) {
    this.setup = setup;
    this.codec = codec;
    this.initialState = initialState;
    this.worlds = worlds;
    this.commits = commits;
    this.effects = effects;
    this.subscriptions = subscriptions;
    this.replies = new LargeReplies(setup.transport());
  }

  public Runnable onUpsertWorld(SystemMessage.UpsertWorld upsert) {
    UpsertWorldReply reply = worlds.upsert(upsert.request(), setup.now());
    Optional<ProcAddress> creator = worlds.creatorOf(upsert.request().world());
    if (reply instanceof UpsertWorldReply.Refused refused && creator.isPresent()) {
      Optional<Duration> silence =
          subscriptions.silence(subscriber -> effects.addressOf(subscriber).equals(creator.get()));
      reply = new UpsertWorldReply.NameTaken(refused.refusal(), silence);
    }
    return tell(upsert.replyTo(), reply);
  }

  public Runnable onQuerySupervision(SystemMessage.QuerySupervision query) {
    WorldSupervisionReply reply = worlds.supervision(query.world());
    return () -> replies.send(query.replyTo(), reply);
  }

  /** Handles the requests that hyperactor's {@code system_actor.rs} does not have. */
  public Runnable onExtension(SystemMessage.Request request) {
    return switch (request) {
      case SystemMessage.CompareWorld compare ->
          tell(compare.replyTo(), worlds.compare(compare.request()));
      case SystemMessage.ApplyChange apply ->
          tell(apply.replyTo(), worlds.apply(apply.id(), apply.change(), setup.now()));
      case SystemMessage.GetProgress get -> tell(get.replyTo(), worlds.progress(get.generation()));
      case SystemMessage.Subscribe subscribe -> onSubscribe(subscribe);
      case SystemMessage.Backup backup -> onBackup(backup);
      case SystemMessage.Unsubscribe unsubscribe ->
          () -> subscriptions.remove(unsubscribe.subscriber());
      case SystemMessage.MarkFailed mark -> () -> subscriptions.tellRecorders(mark);
      case SystemMessage.ReadHistory read -> () -> subscriptions.forward(read);
      case SystemMessage.ReportResult result -> onResult(result);
      case SystemMessage.Resolve resolve -> onResolve(resolve);
      default -> throw new IllegalArgumentException("no handler for " + request);
    };
  }

  private Runnable onResolve(SystemMessage.Resolve resolve) {
    worlds.resolve(resolve.asker(), resolve.proc(), effects.addressOf(resolve.replyTo()));
    return NO_REPLY;
  }

  /**
   * Drops a request that its sender will repeat, so that nothing piles up behind an overdue write.
   * The client learns that the control plane is unavailable.
   *
   * @return false if the request is sent only once, and must be handled
   */
  public boolean reject(SystemMessage.Request request) {
    if (request instanceof SystemMessage.Subscribe subscribe) {
      subscriptions.renew(subscribe.subscriber());
      subscribe.subscriber().tell(WRITE_WAITS);
    } else if (request instanceof SystemMessage.Call call) {
      replyUnavailable(call);
    } else {
      return request instanceof SystemMessage.Resolve;
    }
    return true;
  }

  /** Returns true for a query that can be answered while a write is overdue. */
  public boolean readsOnlyCommitted(SystemMessage.Request request) {
    StoredWorlds stored = commits.stored();
    return switch (request) {
      case SystemMessage.Snapshot _ -> stored.isKnown();
      case SystemMessage.Subscribe subscribe ->
          !commits.holdsBack(subscribe.filter())
              && (subscriptions.contains(subscribe)
                  || (stored.isKnown()
                      && stored.isCurrent(subscribe.filter())
                      && !isAhead(subscribe)));
      case SystemMessage.CompareWorld compare ->
          stored.isCurrent(compare.request().world()) && stored.isCurrent(WorldId.SYSTEM);
      case SystemMessage.GetProgress get -> stored.isCurrent(get.generation().world());
      case SystemMessage.QuerySupervision query -> stored.isCurrent(query.world());
      case SystemMessage.Resolve resolve -> stored.isCurrent(resolve.proc().world());
      default -> request instanceof SystemMessage.ReadHistory;
    };
  }

  /** Tells a client that its request waits for the store. */
  public static void replyUnavailable(SystemMessage.Call call) {
    WRITE_WAITS.sendTo(call.replyTo());
  }

  private static <T> Runnable tell(ActorRef<T> replyTo, T reply) {
    return () -> replyTo.tell(reply);
  }

  /**
   * Stops worlds or the whole system. A caller that waits for the outcome repeats its request, and
   * learns from each reply that the stop is in progress. The caller therefore need not know the
   * grace periods.
   */
  public Runnable onStop(SystemMessage.Stop stop) {
    if (awaitedStops.containsKey(stop)) {
      return tell(stop.replyTo(), new StopReply.Stopping(awaitedStops.get(stop)));
    }
    ShutdownReport sent = stopReports.get(stop);
    if (sent != null) {
      return () -> replies.send(stop.replyTo(), new StopReply.Stopped(sent));
    }
    if (!stop.awaitOutcome()) {
      List<WorldId> stopping = worlds.stop(stop.scope(), stop.gracePeriod(), Optional.empty());
      return tell(stop.replyTo(), new StopReply.Stopping(stopping));
    }
    Consumer<ShutdownReport> caller =
        report -> {
          awaitedStops.remove(stop);
          stopReports.put(stop, report);
          if (stopReports.size() > KEPT_REPORTS) {
            stopReports.remove(stopReports.keySet().iterator().next());
          }
          replies.send(stop.replyTo(), new StopReply.Stopped(report));
        };
    awaitedStops.put(stop, worlds.stop(stop.scope(), stop.gracePeriod(), Optional.of(caller)));
    return NO_REPLY;
  }

  private Runnable onResult(SystemMessage.ReportResult result) {
    if (worlds.procs().isEnding(result.world())) {
      return NO_REPLY;
    }
    WorldProblems failure = worlds.procs().jobEnded(result.failure(), setup.now());
    return () ->
        subscriptions.tellRecorders(new SystemMessage.ReportResult(result.world(), failure));
  }

  public Runnable onSnapshot(SystemMessage.Snapshot request) {
    // Build no snapshot that would not be sent.
    if (replies.confirmIfInTransit(request.replyTo())) {
      return NO_REPLY;
    }
    SystemSnapshot snapshot = snapshot(request.filter(), request.filter().uid().isPresent());
    return () -> replies.send(request.replyTo(), snapshot);
  }

  /**
   * Starts or renews a subscription. The first state includes all ranks even if the filter has proc
   * labels, because the later deltas cover all ranks.
   */
  private Runnable onSubscribe(SystemMessage.Subscribe request) {
    subscriptions.renew(request.subscriber());
    if (subscriptions.contains(request)) {
      // The reply may have to wait behind a large state that is still in transit.
      replies.confirmIfInTransit(request.subscriber());
      return () -> subscriptions.confirm(request);
    }
    // A snapshot of a large world may take longer than the interval between repeated requests.
    // While a write is overdue, a reply doesn't wait for the earlier one, so it needs its own.
    if (subscriptions.isStarting(request) && !commits.isOverdue()) {
      return () -> subscriptions.confirm(request);
    }
    if (isAhead(request)) {
      worlds.confirmLeadership();
    }
    SystemSnapshot snapshot = snapshot(request.filter().withAllProcs(), true);
    var current = new WorldUpdate.State(worlds.version(), snapshot, isAhead(request));
    subscriptions.willAdd(request);
    return () -> subscriptions.add(request, current);
  }

  /**
   * Returns whether a subscriber's cached state is from a later epoch than that of this control
   * plane.
   */
  private boolean isAhead(SystemMessage.Subscribe request) {
    return request.known().filter(copy -> copy.epoch() > initialState.epoch().value()).isPresent();
  }

  private Runnable onBackup(SystemMessage.Backup request) {
    if (replies.confirmIfInTransit(request.replyTo())) {
      return NO_REPLY;
    }
    worlds.confirmLeadership();
    List<Payload> records = worlds.allRecords(setup.now()).stream().map(codec::encode).toList();
    var reply =
        new SystemMessage.Records(initialState.executionId(), initialState.epoch(), records);
    return () -> replies.send(request.replyTo(), reply);
  }

  private SystemSnapshot snapshot(SnapshotFilter filter, boolean withEnded) {
    boolean isAll = filter.equals(SnapshotFilter.all());
    StoredWorlds.View view = commits.view(filter);
    return new SystemSnapshot(
        view.worlds(),
        isAll ? view.idleHosts() : List.of(),
        isAll ? view.drainingHosts() : List.of(),
        initialState.executionId(),
        initialState.epoch().value(),
        isAll ? Optional.of(setup.membership().nodes()) : Optional.empty(),
        withEnded ? storedEnds(filter) : List.of());
  }

  private List<EndedWorld> storedEnds(SnapshotFilter filter) {
    return worlds.ended(filter).stream()
        .filter(ended -> !commits.isOverdue() || commits.stored().isCurrent(ended.last().world()))
        .toList();
  }

  public void onSubscriptionExpired(SubscriptionExpired expired) {
    ActorRef<Notification> subscriber = expired.subscriber();
    subscriptions.expire(subscriber, worlds.isCreator(effects.addressOf(subscriber)));
  }

  public void onCreatorProbed(CreatorProbed probed) {
    ProcAddress creator = effects.addressOf(probed.creator());
    boolean isCutOff = commits.isOverdue() || worlds.hosts().areMostUnreachable();
    subscriptions.onProbed(probed, isCutOff).ifPresent(how -> worlds.creatorLost(creator, how));
  }
}
