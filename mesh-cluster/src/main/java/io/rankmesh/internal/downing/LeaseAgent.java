package io.rankmesh.internal.downing;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import io.rankmesh.internal.downing.RemovalMargin.Count;
import io.rankmesh.internal.downing.RemovalMargin.Report;
import io.rankmesh.internal.downing.RemovalMargin.Terms;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Periodically asks other nodes to confirm that this node is still a member, and replies to their
 * requests. The replies renew the {@link LeaseExpiry}. They also show which nodes this node can
 * reach, which Akka's failure detectors do not, because each node watches only nine others.
 */
public final class LeaseAgent {
  static final String NAME = "mesh-leases";

  /** How many replies a node may miss before it is lost, if Akka also reports it as unreachable. */
  private static final int MISSED = 3;

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final LeaseSettings settings;
  private final RemovalMargin margin;
  private final BooleanSupplier isServing;
  private final Consumer<Leases.State> publish;
  private final String self;
  private final boolean isStandalone;
  private final long roundsPerLease;
  private final LeaseExpiry lease;
  private final ActorRef subscriber;

  /**
   * The number of consecutive requests that each node has not answered. Counting requests instead
   * of time keeps this node from blaming the others for its own pause.
   */
  private final Map<String, Integer> missed = new HashMap<>();

  /** The latest reply of each control plane node. */
  private final Map<String, Confirmed> replies = new HashMap<>();

  private final Map<String, Long> releasedNs = new HashMap<>();
  private final LeaseLedger ledger;
  private ClusterView view;

  /** The mesh that each member has last named in a request, if any. */
  private final Map<String, Optional<String>> meshes = new HashMap<>();

  private Optional<String> mesh = Optional.empty();
  private boolean hasRanks;
  private boolean isExiting;

  sealed interface Command {}

  /**
   * Asks the recipient to confirm that {@code node} is still a member, with a {@link Confirmed}. A
   * downed or unknown node gets no reply. A restarted recipient replies with {@link Exited}.
   *
   * @param extending whether the node asks for the right to extend its lease
   * @param voters of how many nodes it needs a majority, at least
   * @param leaving the nodes that it sees leaving, which are not among those
   * @param mesh the id of the standalone mesh that it belongs to, if it has learned one
   */
  @JsonTypeName("lease.confirm")
  record Confirm(
      String node,
      String recipient,
      long askedNs,
      boolean extending,
      Terms terms,
      Count voters,
      List<String> leaving,
      Optional<String> mesh)
      implements Command, ProtocolMessage {}

  /**
   * The reply to {@link Confirm}. It confirms that the asking node is still a member, which counts
   * toward renewing its lease. A lost, repeated or late reply is safe.
   *
   * @param renews false if the reply only shows that the sender is reachable
   * @param lostControlPlane the control plane nodes that do not reply to the sender
   * @param mesh the id of the standalone mesh that the sender belongs to, if it has learned one
   */
  @JsonTypeName("lease.confirmed")
  record Confirmed(
      Confirm request,
      String sender,
      LeaseSettings settings,
      Terms terms,
      boolean renews,
      List<String> lostControlPlane,
      Optional<String> mesh)
      implements Command, ProtocolMessage {}

  /**
   * Tells the control plane nodes of an application's cluster which leases of lost hosts the sender
   * has confirmed. Sent in every round while their ranks may be waited for, so that it also reaches
   * nodes that join. There is no reply. A repetition has no effect, and a loss lengthens the wait.
   */
  @JsonTypeName("lease.hosts-lost")
  record HostsLost(String sender, List<Report> reports) implements Command, ProtocolMessage {}

  /**
   * Tells the nodes that a host is shutting down, and that all its ranks have stopped. If this
   * message is lost, the host counts as silent.
   */
  @JsonTypeName("lease.released")
  record Released(String host) implements Command, ProtocolMessage {}

  /**
   * Reports that the process of a node has exited, with its ranks. Sent repeatedly by a new process
   * at its address, and once by a node that saw the exit or by {@code mesh down}. Ignored while the
   * node is reachable.
   */
  @JsonTypeName("lease.exited")
  record Exited(String node) implements Command, ProtocolMessage {}

  /** Tells the agent that its host has started its first rank, or that its last one has exited. */
  record HasRanks(boolean value) implements Command {}

  /** Tells the agent of a control plane node which standalone mesh its store belongs to. */
  record StoreOf(String mesh) implements Command {}

  private record NextRound() implements Command {}

  /**
   * Tells the agent to stop requesting the cluster state, because this node is exiting. Further
   * requests would be logged as dead letters.
   */
  private record Exiting(CompletableFuture<Done> handled) implements Command {}

  private record ClusterChanged(Object event) implements Command {}

  private LeaseAgent(
      ActorContext<Command> context,
      LeaseSettings settings,
      RemovalMargin margin,
      BooleanSupplier isServing,
      Consumer<Leases.State> publish) {
    this.system = context.getSystem();
    this.cluster = Cluster.get(system);
    this.settings = settings;
    this.margin = margin;
    this.isServing = isServing;
    this.publish = publish;
    this.self = ClusterView.name(cluster.selfUniqueAddress());
    this.isStandalone = DowningProviders.isOfMesh(system.settings().config());
    this.roundsPerLease = settings.duration().dividedBy(settings.interval());
    this.lease = new LeaseExpiry(self, settings, System.nanoTime());
    this.ledger = new LeaseLedger(self);
    see(cluster.state());
    this.subscriber = Adapter.toClassic(context.messageAdapter(Object.class, ClusterChanged::new));
    cluster.subscribe(
        subscriber, ClusterEvent.MemberEvent.class, ClusterEvent.ReachabilityEvent.class);
    var agent = context.getSelf();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterExiting(),
            NAME,
            () -> {
              Exiting exiting = new Exiting(new CompletableFuture<>());
              agent.tell(exiting);
              return exiting.handled;
            });
  }

  static Behavior<Command> create(
      LeaseSettings settings,
      RemovalMargin margin,
      BooleanSupplier isServing,
      Consumer<Leases.State> publish) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            new LeaseAgent(context, settings, margin, isServing, publish).running(timers)));
  }

  /** Sends a message to the LeaseAgent at a node address, even if that node has restarted. */
  static void send(ActorSystem<?> system, String to, Command message) {
    new TypedSelection<Command>(system, to + "/system/" + NAME).tell(message);
  }

  private Behavior<Command> running(TimerScheduler<Command> timers) {
    timers.startTimerWithFixedDelay(new NextRound(), settings.interval());
    return Behaviors.receive(Command.class)
        .onMessage(NextRound.class, round -> onNextRound())
        .onMessage(ClusterChanged.class, this::onClusterChanged)
        .onMessage(HasRanks.class, this::onHasRanks)
        .onMessage(StoreOf.class, this::onStoreOf)
        .onMessage(Exiting.class, this::onExiting)
        .onMessage(Confirm.class, this::onConfirm)
        .onMessage(Confirmed.class, this::onConfirmed)
        .onMessage(HostsLost.class, this::onHostsLost)
        .onMessage(Released.class, this::onReleased)
        .onMessage(Exited.class, this::onExited)
        .build();
  }

  private Behavior<Command> onExiting(Exiting exiting) {
    isExiting = true;
    exiting.handled.complete(Done.getInstance());
    return Behaviors.same();
  }

  /**
   * Records whether this host runs ranks, and requests a renewal of its lease at once. A new rank
   * then survives an outage of the control plane that begins right after its start.
   */
  private Behavior<Command> onHasRanks(HasRanks ranks) {
    hasRanks = ranks.value;
    ask();
    return publish();
  }

  private Behavior<Command> onStoreOf(StoreOf store) {
    mesh = Optional.of(store.mesh);
    return publish();
  }

  private void see(CurrentClusterState state) {
    view = ClusterView.of(state);
    lease.see(view.nodes(), ledger.exited(), System.nanoTime());
    ledger.see(view.nodes());
    meshes.keySet().retainAll(view.notDown().keySet());
    margin.see(view.nodes(), view.notDown().keySet(), AwakeClock.nanos());
  }

  private Behavior<Command> onNextRound() {
    if (isExiting) {
      see(cluster.state());
    }
    Set<String> asked = ask();
    missed.keySet().retainAll(asked);
    replies.keySet().retainAll(asked);
    asked.forEach(node -> missed.merge(node, 1, Integer::sum));
    reportLostHosts();
    releasedNs.values().removeIf(at -> System.nanoTime() - at > settings.outage().toNanos());
    return publish();
  }

  /**
   * Updates the view of the cluster. Requests a snapshot for each event, because {@code
   * cluster.state()} may lag behind. An exiting node can no longer request one, and reads that
   * state anyway.
   */
  private Behavior<Command> onClusterChanged(ClusterChanged changed) {
    if (changed.event instanceof ClusterEvent.MemberDowned downed) {
      onDowned(downed.member());
    } else if (changed.event instanceof ClusterEvent.MemberRemoved removed) {
      margin.removed(ClusterView.name(removed.member()), AwakeClock.nanos());
      if (!removed.previousStatus().equals(MemberStatus.exiting())) {
        onDowned(removed.member());
      }
    }
    Object event = isExiting ? cluster.state() : changed.event;
    if (!(event instanceof CurrentClusterState state)) {
      cluster.sendCurrentClusterState(subscriber);
      return Behaviors.same();
    }
    ClusterView before = view;
    Count voters = margin.voters();
    see(state);
    long nowNs = System.nanoTime();
    if (!view.equals(before) && (!lease.isHeld(nowNs) || lease.needsHosts(nowNs))) {
      ask(); // a host whose renewal is overdue need not wait for the next round
    } else if (!isStandalone && !margin.voters().equals(voters)) {
      ask(); // with outdated voters, the ranks of this host would wait longer after a crash
    }
    return publish();
  }

  private void onDowned(Member member) {
    if (member.hasRole(MeshRoles.HOST)) {
      margin.hostDowned(AwakeClock.nanos());
    }
    if (ClusterView.isControlPlane(member) && member.isOlderThan(cluster.selfMember())) {
      margin.predecessorDowned(AwakeClock.nanos());
    }
  }

  /**
   * Sends {@link Confirm} to the control plane nodes and, if needed, to other hosts and unreachable
   * nodes. Returns the recipients.
   */
  private Set<String> ask() {
    long nowNs = System.nanoTime();
    boolean isHost = cluster.getSelfRoles().contains(MeshRoles.HOST);
    if (!isMember() || (!isHost && !isStandalone)) {
      return Set.of();
    }
    boolean extending = lease.ask(hasRanks, nowNs);
    if (renews()) {
      lease.confirmed(self, nowNs, settings, nowNs);
    }
    boolean needsHosts = isHost && lease.needsHosts(nowNs);
    Set<String> asked =
        view.nodes().names(node -> node.isControlPlane() || (needsHosts && node.isHost()));
    if (isStandalone) {
      asked.addAll(view.unreachable());
      asked.addAll(view.nodes().names(node -> !view.notDown().containsKey(node.name())));
    }
    asked.removeIf(node -> node.equals(self) || ledger.hasExited(node));
    Count voters = margin.voters();
    List<String> leaving = margin.leaving();
    for (String node : asked) {
      Confirm request =
          new Confirm(self, node, nowNs, extending, margin.terms(), voters, leaving, mesh);
      send(system, ClusterView.address(node), request);
    }
    return asked;
  }

  private void reportLostHosts() {
    List<Report> reports =
        margin.reports(AwakeClock.nanos()).stream()
            .filter(report -> !releasedNs.containsKey(report.host()))
            .toList();
    if (isMember() && !reports.isEmpty()) {
      view.nodes()
          .names(node -> node.isControlPlane() && !node.name().equals(self))
          .forEach(node -> send(system, ClusterView.address(node), new HostsLost(self, reports)));
    }
  }

  private Behavior<Command> onHostsLost(HostsLost lost) {
    lost.reports.forEach(report -> margin.reported(lost.sender, report, AwakeClock.nanos()));
    return Behaviors.same();
  }

  private Behavior<Command> onConfirm(Confirm request) {
    String sender = ClusterView.address(request.node);
    if (!request.recipient.equals(self)) {
      send(system, sender, new Exited(request.recipient));
    } else if (isMember() && !ledger.hasExited(self) && view.notDown().containsKey(request.node)) {
      ledger.confirmed(request.node, request.askedNs, request.extending);
      List<String> lostControlPlane =
          missed.keySet().stream()
              .filter(node -> isLost(node) && view.nodes().controlPlane().contains(node))
              .toList();
      margin.confirmed(
          request.node, request.terms, request.voters, request.leaving, AwakeClock.nanos());
      send(
          system,
          sender,
          new Confirmed(request, self, settings, margin.terms(), renews(), lostControlPlane, mesh));
      if (isStandalone && !request.mesh.equals(meshes.put(request.node, request.mesh))) {
        return publish();
      }
    }
    return Behaviors.same();
  }

  private Behavior<Command> onConfirmed(Confirmed reply) {
    long expiryNs = lease.expiryNs();
    Member sender = view.notDown().get(reply.sender);
    if (sender != null && reply.request.node.equals(self)) {
      missed.put(reply.sender, 0);
      margin.heard(reply.sender, reply.terms, AwakeClock.nanos());
      if (ClusterView.isControlPlane(sender)) {
        replies.put(reply.sender, reply);
        if (reply.renews && !ClusterView.isControlPlane(cluster.selfMember())) {
          mesh = reply.mesh.or(() -> mesh);
        }
      }
      if (reply.renews) {
        lease.confirmed(reply.sender, reply.request.askedNs, reply.settings, System.nanoTime());
      }
    }
    // Only the mesh's own downing provider needs to know who has replied.
    return isStandalone || lease.expiryNs() != expiryNs ? publish() : Behaviors.same();
  }

  private Behavior<Command> onReleased(Released released) {
    ledger.released(released.host, view.nodes());
    releasedNs.put(released.host, System.nanoTime());
    return publish();
  }

  private Behavior<Command> onExited(Exited exit) {
    if (view.unreachable().contains(exit.node) || !view.notDown().containsKey(exit.node)) {
      ledger.exited(exit.node);
      releasedNs.put(exit.node, System.nanoTime());
    }
    return publish();
  }

  /**
   * Returns whether this node's {@link Confirmed} replies count toward renewing the asking host's
   * lease. With {@link MeshDowning}, a control plane node must first have an up-to-date store.
   */
  private boolean renews() {
    return isServing.getAsBoolean() || !isStandalone;
  }

  private boolean isMember() {
    return view.notDown().containsKey(self) && !cluster.isTerminated();
  }

  /**
   * Returns whether a node has not replied for the duration of a lease. If Akka reports it as
   * unreachable, more than {@link #MISSED} missed replies suffice.
   */
  private boolean isLost(String node) {
    long tolerated = view.unreachable().contains(node) ? MISSED : roundsPerLease;
    return missed.getOrDefault(node, 0) > tolerated;
  }

  private Behavior<Command> publish() {
    List<Unreachable> reports = new ArrayList<>();
    missed.keySet().stream()
        .filter(this::isLost)
        .forEach(node -> reports.add(new Unreachable(self, node)));
    for (Confirmed reply : replies.values()) {
      reply.lostControlPlane.forEach(node -> reports.add(new Unreachable(reply.sender, node)));
    }
    // A host learns the majority from the control plane nodes. The lowest is the safest to assume.
    int majority =
        view.nodes().controlPlane().stream()
            .map(replies::get)
            .mapToInt(it -> (it == null ? settings : it.settings).majority())
            .min()
            .orElse(settings.majority());
    boolean isUnlimited =
        isMember()
            && settings.majority() == 1
            && view.nodes().controlPlane().contains(self)
            && view.nodes().names(node -> node.isControlPlane() || !isStandalone).size() == 1;
    // A downed node of an application stops its ranks now, however long its shutdown takes.
    long expiryNs = isMember() || isStandalone ? lease.expiryNs() : System.nanoTime();
    publish.accept(
        new Leases.State(
            isUnlimited,
            Set.copyOf(view.notDown().keySet()),
            expiryNs,
            majority,
            reports,
            ledger.extending(),
            Set.copyOf(releasedNs.keySet()),
            ledger.exited(),
            mesh,
            hasRanks,
            Map.copyOf(meshes)));
    return Behaviors.same();
  }
}
