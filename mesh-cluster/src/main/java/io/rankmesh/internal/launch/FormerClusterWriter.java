package io.rankmesh.internal.launch;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.protocol.host.ClusterNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link FormerClusterFile} of a control plane node up to date. After a restart, the
 * former nodes remain valid until the node has caught up.
 *
 * <p>A store is used by one process at a time. So this node reports the exit of the earlier
 * processes that used its store. The cluster would otherwise wait for them, and for their leases.
 */
final class FormerClusterWriter {
  /**
   * The interval of the periodic check. Events are not enough, because Akka's cluster state lags
   * behind them and a failed write must be retried.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(FormerClusterWriter.class);

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final FormerClusterFile file;
  private final Future<?> caughtUp;
  private FormerCluster former;
  private Optional<FormerCluster> written = Optional.empty();
  private boolean hasFailed;

  private record Check() {}

  private FormerClusterWriter(ActorSystem<?> system, FormerClusterFile file, Future<?> caughtUp) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.file = file;
    this.caughtUp = caughtUp;
    this.former = file.read();
  }

  /**
   * Starts the recorder. Blocks until the file is read.
   *
   * @param caughtUp completes when the node has received the mesh's state
   * @throws io.rankmesh.MeshException if the file can't be read
   */
  static void start(ActorSystem<?> system, FormerClusterFile file, Future<?> caughtUp) {
    Behavior<Check> behavior =
        Behaviors.setup(new FormerClusterWriter(system, file, caughtUp)::running);
    system.systemActorOf(behavior, "mesh-former-cluster-writer", MeshProps.BLOCKING);
  }

  private Behavior<Check> running(ActorContext<Check> context) {
    ActorRef<MemberEvent> events = context.messageAdapter(MemberEvent.class, any -> new Check());
    cluster.subscriptions().tell(Subscribe.create(events, MemberEvent.class));
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Check(), INTERVAL);
      return Behaviors.receiveMessage(check -> onCheck());
    });
  }

  private Behavior<Check> onCheck() {
    ClusterNode self = ClusterState.node(cluster.selfMember());
    List<String> contacts = former.contacts(self.address());
    former.predecessors().forEach(node -> Leases.get(system).reportExit(node, contacts));
    if (caughtUp.isDone() && cluster.selfMember().status().equals(MemberStatus.up())) {
      former = FormerCluster.NONE;
      List<String> others =
          ClusterState.members(cluster.state())
              .map(member -> member.address().toString())
              .filter(address -> !address.equals(self.address()))
              .toList();
      write(new FormerCluster(others, List.of(self)));
    } else if (!former.predecessors().isEmpty()) {
      write(former.after(self));
    }
    return Behaviors.same();
  }

  private void write(FormerCluster current) {
    try {
      if (!written.equals(Optional.of(current))) {
        file.write(current);
        written = Optional.of(current);
      }
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.error(
            "store {}: can't be written: {}; free or repair the disk before this node restarts",
            file.file(),
            StoreDirectory.reason(e));
      }
      hasFailed = true;
    }
  }
}
