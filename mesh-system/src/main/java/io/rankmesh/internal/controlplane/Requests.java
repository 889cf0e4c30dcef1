package io.rankmesh.internal.controlplane;

import static io.rankmesh.internal.controlplane.Command.NO_REPLY;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.Command.CreatorProbed;
import io.rankmesh.internal.controlplane.Command.SubscriptionExpired;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.protocol.system.ReplyInTransit;
import io.rankmesh.protocol.system.ReplyReturned;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ProcAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Passes the requests of clients and procs to {@link Worlds}, and builds the replies. */
final class Requests {
  private final ControlPlaneSetup setup;
  private final InstantSource clock;
  private final WorldStore.StoredState term;
  private final Worlds worlds;
  private final EffectRunner effects;
  private final Subscriptions subscriptions;
  private final StopRequests stops = new StopRequests(this::reply);

  Requests(
      ControlPlaneSetup setup,
      WorldStore.StoredState term,
      Worlds worlds,
      EffectRunner effects,
      Subscriptions subscriptions) {
    this.setup = setup;
    this.clock = setup.clock();
    this.term = term;
    this.worlds = worlds;
    this.effects = effects;
    this.subscriptions = subscriptions;
  }

  /** Handles a request. Returns the reply, which is sent once all that it shows is stored. */
  Runnable handle(SystemMessage.Request request) {
    if (request instanceof SystemMessage.UpsertWorld upsert) {
      return tell(upsert.replyTo(), worlds.upsert(upsert.request(), clock.instant()));
    } else if (request instanceof SystemMessage.CompareWorld compare) {
      return tell(compare.replyTo(), worlds.compare(compare.request()));
    } else if (request instanceof SystemMessage.ApplyChange apply) {
      return tell(apply.replyTo(), worlds.apply(apply.id(), apply.change(), clock.instant()));
    } else if (request instanceof SystemMessage.GetProgress get) {
      return tell(get.replyTo(), worlds.progress(get.generation()));
    } else if (request instanceof SystemMessage.Stop stop) {
      return stops.handle(stop, worlds);
    } else if (request instanceof SystemMessage.Snapshot snapshot) {
      return onSnapshot(snapshot);
    } else if (request instanceof SystemMessage.Subscribe subscribe) {
      return onSubscribe(subscribe);
    } else if (request instanceof SystemMessage.Unsubscribe unsubscribe) {
      return () -> subscriptions.remove(unsubscribe.subscriber());
    } else if (request instanceof SystemMessage.Resolve resolve) {
      worlds.resolve(resolve.asker(), resolve.proc(), effects.addressOf(resolve.replyTo()));
      return NO_REPLY;
    } else if (request instanceof SystemMessage.QuerySupervision query) {
      reply(query.replyTo(), worlds.supervision(query.world()));
      return NO_REPLY;
    }
    throw new IllegalArgumentException("no handler for " + request);
  }

  private static <T> Runnable tell(ActorRef<T> replyTo, T reply) {
    return () -> replyTo.tell(reply);
  }

  private Runnable onSnapshot(SystemMessage.Snapshot request) {
    if (setup.transport().isSendingTo(request.replyTo())) { // saves taking the snapshot
      replyInTransit(request.replyTo());
      return NO_REPLY;
    }
    SystemSnapshot snapshot = snapshot(request.filter());
    return () -> reply(request.replyTo(), snapshot);
  }

  private Runnable onSubscribe(SystemMessage.Subscribe request) {
    if (subscriptions.contains(request)) {
      subscriptions.renew(request.subscriber());
      return NO_REPLY;
    }
    SystemSnapshot current = snapshot(request.filter());
    return () -> subscriptions.add(request, current);
  }

  private SystemSnapshot snapshot(SnapshotFilter filter) {
    boolean isAll = filter.equals(SnapshotFilter.all());
    return new SystemSnapshot(
        worlds.snapshot(filter),
        worlds.idleHosts(filter),
        isAll ? worlds.drainingHosts() : List.of(),
        term.executionId(),
        term.epoch().value(),
        isAll ? Optional.of(setup.membership().nodes()) : Optional.empty());
  }

  void onSubscriptionExpired(SubscriptionExpired expired) {
    ActorRef<WorldEvent> subscriber = expired.subscriber();
    subscriptions.expire(subscriber, worlds.hasOwner(effects.addressOf(subscriber)));
  }

  void onCreatorProbed(CreatorProbed probed) {
    ProcAddress creator = effects.addressOf(probed.creator());
    subscriptions.onProbed(probed).ifPresent(how -> worlds.ownerLost(creator, how));
  }

  /** Sends a reply that grows with the size of a world, unless an earlier one is in transit. */
  private <T> void reply(ActorRef<T> replyTo, T reply) {
    if (setup.transport().isSendingTo(replyTo)) {
      replyInTransit(replyTo);
    } else {
      setup
          .transport()
          .send(replyTo, reply)
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  replyTo
                      .unsafeUpcast()
                      .tell(new ReplyReturned(String.valueOf(failure.getMessage())));
                }
              });
    }
  }

  private static void replyInTransit(ActorRef<?> replyTo) {
    replyTo.unsafeUpcast().tell(new ReplyInTransit());
  }
}
