package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.internal.proc.Command;
import io.rankmesh.internal.proc.Command.Resume;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.protocol.proc.ResourceMessage.StreamState;
import io.rankmesh.protocol.proc.ResourceMessage.WaitRankStatus;
import io.rankmesh.protocol.proc.ResourceState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Callers that wait until a resource reaches a status, and subscribers to its changes. Terminated
 * actors are removed.
 */
final class ResourceWatchers {
  private final ActorContext<Command> context;
  private final ActorLedger ledger;
  private final List<WaitRankStatus> waiting = new ArrayList<>();
  private final Set<StreamState> streams = new LinkedHashSet<>();

  ResourceWatchers(ActorContext<Command> context, ActorLedger ledger) {
    this.context = context;
    this.ledger = ledger;
    ledger.onChange(this::changed);
  }

  /** Replies when the resource has reached the status, or immediately if it already has. */
  void await(WaitRankStatus wait) {
    if (!replyIfReached(wait)) {
      waiting.add(wait);
      watch(wait.replyTo());
    }
  }

  /**
   * Sends the current state and subscribes to changes. A repeated subscription sends the state
   * again.
   */
  void subscribe(StreamState stream, ResourceState now) {
    stream.subscriber().tell(now);
    streams.add(stream);
    watch(stream.subscriber());
  }

  private void changed(ResourceState state) {
    streams.stream()
        .filter(stream -> stream.name().equals(state.name()))
        .forEach(stream -> stream.subscriber().tell(state));
    waiting.removeIf(wait -> wait.name().equals(state.name()) && replyIfReached(wait));
  }

  void forget(ActorRef<?> watcher) {
    streams.removeIf(stream -> stream.subscriber().equals(watcher));
    waiting.removeIf(wait -> wait.replyTo().equals(watcher));
  }

  private boolean replyIfReached(WaitRankStatus wait) {
    boolean isReached = ledger.hasReached(wait.name(), wait.atLeast());
    if (isReached) {
      wait.replyTo().tell(ledger.rankStatus(wait.name()));
    }
    return isReached;
  }

  /** Watches an actor, unless it is a child of this agent and therefore already watched. */
  private void watch(ActorRef<?> watcher) {
    boolean isOwn = context.getChild(watcher.path().name()).filter(watcher::equals).isPresent();
    if (!isOwn) {
      context.watchWith(watcher, new Resume(() -> forget(watcher)));
    }
  }
}
