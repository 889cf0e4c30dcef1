package io.rankmesh.internal.store;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import io.rankmesh.internal.controlplane.Membership;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.ClusterMembership;
import io.rankmesh.internal.protocol.ControlTransport;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.RecordCopy;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends copies of the stored records to a few hosts of each world, in case the control plane's
 * nodes lose them.
 *
 * <p>A host keeps a copy for a limited time. Copies of running worlds are renewed after half of
 * that time. The last record of a stopped world goes to the hosts that have the previous one.
 */
final class RecordCopier {
  private final Membership membership;
  private final ActorRefResolver resolver;
  private final PayloadCodec codec;
  private final ControlTransport transport;
  private final int frameBytes;
  private final int copies;
  private final Duration time;

  /**
   * For each running world, the last copy of its record that was sent, and the hosts that it went
   * to.
   */
  private final Map<WorldId, Sent> sent = new HashMap<>();

  private record Sent(RecordCopy copy, List<ProcAddress> hosts) {}

  sealed interface Command {}

  /**
   * Asks to send copies of newly stored records to their worlds' hosts. {@code sent} completes when
   * the messages have been sent.
   */
  record Copy(String mesh, List<WorldRecord> records, CompletableFuture<Done> sent)
      implements Command {}

  private record Renew() implements Command {}

  private RecordCopier(ActorContext<Command> context, StoreSettings settings) {
    this.resolver = ActorRefResolver.get(context.getSystem());
    this.membership = new ClusterMembership(context.getSystem(), Cluster.get(context.getSystem()));
    this.codec = new PayloadCodec(context.getSystem());
    this.transport = LinkTransport.get(context.getSystem());
    this.frameBytes = Links.get(context.getSystem()).settings().frameBytes();
    this.copies = settings.hostCopies();
    this.time = settings.endedKept();
  }

  /** Creates the behaviour, which resumes if copying a record throws an exception. */
  static Behavior<Command> create(StoreSettings settings) {
    Behavior<Command> copier =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(
                          new Renew(), settings.endedKept().dividedBy(2));
                      return new RecordCopier(context, settings).running();
                    }));
    return Behaviors.supervise(copier).onFailure(SupervisorStrategy.resume());
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Copy.class, this::onCopy)
        .onMessage(Renew.class, renew -> onRenew())
        .build();
  }

  private Behavior<Command> onCopy(Copy copy) {
    try {
      copy.records().forEach(record -> copy(copy.mesh(), record));
    } finally {
      copy.sent().complete(Done.getInstance()); // the stored records are valid without copies
    }
    return Behaviors.same();
  }

  private void copy(String mesh, WorldRecord record) {
    List<ProcAddress> before =
        sent.containsKey(record.world()) ? sent.get(record.world()).hosts() : List.of();
    if (record instanceof WorldRecord.Created created) {
      List<ProcAddress> now =
          created.hosts().stream()
              .map(WorldRecord.Host::host)
              .filter(host -> membership.isMember(host.clusterNode()))
              .limit(copies)
              .map(HostNode::agent)
              .toList();
      Sent next = new Sent(copyOf(mesh, record), now.isEmpty() ? before : now);
      sent.put(record.world(), next);
      send(next);
    } else if (!before.isEmpty()) {
      sent.remove(record.world());
      send(new Sent(copyOf(mesh, record), before));
    }
  }

  private RecordCopy copyOf(String mesh, WorldRecord record) {
    return new RecordCopy(mesh, record.world(), record.version(), codec.encode(record));
  }

  private void send(Sent copy) {
    for (ProcAddress host : copy.hosts()) {
      ActorRef<HostMessage> agent = resolver.resolveActorRef(host.reference());
      HostMessage keep = new HostMessage.KeepRecord(copy.copy(), time);
      if (copy.copy().content().size() <= frameBytes) {
        agent.tell(keep);
      } else {
        transport.send(agent, keep); // too large for a frame; later commands may overtake this copy
      }
    }
  }

  private Behavior<Command> onRenew() {
    sent.values().forEach(this::send);
    return Behaviors.same();
  }
}
