package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.host.HostAgentCommand.NotifyAgain;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Notifies the procs of a host when another control plane has taken over, so that they join the new
 * one. Repeats the notification until each proc has rejoined.
 */
public final class RejoinCoordinator {
  private final Timers<HostAgentCommand> timers;
  private final ProcSettings settings;
  private final Map<ProcIncarnation, Joined> joined = new HashMap<>();
  private Epoch newest = new Epoch(0);

  /** The agent of a running proc, and the epoch of the control plane that the proc has joined. */
  private record Joined(ActorRef<ProcMessage> agent, Epoch epoch) {}

  public RejoinCoordinator(Timers<HostAgentCommand> timers, ProcSettings settings) {
    this.timers = timers;
    this.settings = settings;
  }

  /**
   * Records that a proc has joined the control plane of an epoch, or will join it. If that control
   * plane has been replaced in the meantime, notifies the proc to join the new one.
   */
  void onJoined(ProcIncarnation proc, ActorRef<ProcMessage> agent, Epoch epoch) {
    Joined before = joined.get(proc);
    if (before == null || epoch.compareTo(before.epoch()) >= 0) {
      joined.put(proc, new Joined(agent, epoch));
    }
    if (epoch.compareTo(newest) < 0) {
      agent.tell(new ProcMessage.JoinAgain(newest));
      if (!timers.isTimerActive(NotifyAgain.class)) {
        notifyAfter(settings.joinInterval());
      }
    }
  }

  /** Returns the agent of a proc that has joined. */
  Optional<ActorRef<ProcMessage>> agent(ProcIncarnation proc) {
    return Optional.ofNullable(joined.get(proc)).map(Joined::agent);
  }

  /** Returns whether a proc has joined an earlier control plane, but not yet the newest. */
  boolean mustRejoin(ProcIncarnation proc) {
    return joined.containsKey(proc) && joined.get(proc).epoch().compareTo(newest) < 0;
  }

  /** Returns the epoch of the newest known control plane. */
  Epoch newest() {
    return newest;
  }

  public void onTakenOver(Epoch epoch) {
    newest = epoch;
    onNotifyAgain(new NotifyAgain(settings.joinInterval()));
  }

  public void onNotifyAgain(NotifyAgain again) {
    List<Joined> late =
        joined.values().stream().filter(proc -> proc.epoch().compareTo(newest) < 0).toList();
    late.forEach(proc -> proc.agent().tell(new ProcMessage.JoinAgain(newest)));
    if (late.isEmpty()) {
      timers.cancel(NotifyAgain.class);
    } else {
      notifyAfter(again.thenWait());
    }
  }

  private void notifyAfter(Duration wait) {
    timers.startSingleTimer(
        NotifyAgain.class, new NotifyAgain(settings.nextJoinInterval(wait)), wait);
  }

  void onExited(ProcIncarnation proc) {
    joined.remove(proc);
  }
}
