package io.rankmesh.internal.discovery;

import akka.Done;
import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.JoinSeedNodes;
import io.rankmesh.MeshRoles;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.discovery.FounderElection.Step;
import io.rankmesh.internal.discovery.NodeStatus.Stage;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Brings a node into a cluster. Looks up the control plane nodes, exchanges its status with them,
 * and does what the {@link FounderElection} decides. Logs for whom it waits. When the node is up,
 * it only answers others.
 */
public final class ClusterFinder {
  private static final String NAME = "mesh-cluster-finder";
  private static final String TRANSPORT = "akka.remote.artery.transport";

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** Many hosts may ask the same few control plane nodes. */
  private static final Duration HOST_INTERVAL = Duration.ofSeconds(1);

  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);

  /** How long a reason to wait must last until it is logged. */
  private static final Duration BEFORE_REPORT = Duration.ofSeconds(3);

  private final String name;
  private final DiscoverySettings settings;
  private final FormerCluster former;
  private final List<String> leaseHolders;
  private final Function<List<String>, CompletableFuture<Optional<String>>> diagnosis;
  private final CompletableFuture<Done> restart;
  private final ActorContext<Message> context;
  private final TimerScheduler<Message> timers;
  private final Cluster cluster;
  private final String self;
  private final boolean isControlPlane;
  private final FounderElection election;

  private final Map<String, ProcessProbe> probes = new HashMap<>();
  private Listed listed = new Listed(List.of(), Optional.empty());
  private Optional<Step> last = Optional.empty();
  private Optional<WaitingReason> reason = Optional.empty();
  private long reasonSinceNs;
  private boolean isReported;

  /** Messages to the finder. Only queries and statuses come from other nodes. */
  public sealed interface Message permits Query, NodeStatus, Timer, Listed, Explained {}

  /**
   * Asks a control plane node for its status. Sent at intervals by each node that is looking for a
   * cluster ({@link FounderElection#asks}). Answered at once. A lost query is replaced by the next.
   */
  public record Query(NodeStatus sender, ActorRef<NodeStatus> replyTo)
      implements Message, MeshSerializable {}

  private enum Timer implements Message {
    NEXT,
    LOOKUP
  }

  private record Listed(List<String> nodes, Optional<String> problem) implements Message {}

  private record Explained(WaitingReason reason, Optional<String> silence) implements Message {}

  private ClusterFinder(
      String name,
      DiscoverySettings settings,
      FormerCluster former,
      List<String> leaseHolders,
      Function<List<String>, CompletableFuture<Optional<String>>> diagnosis,
      CompletableFuture<Done> restart,
      ActorContext<Message> context,
      TimerScheduler<Message> timers) {
    this.name = name;
    this.settings = settings;
    this.former = former;
    this.leaseHolders = leaseHolders;
    this.diagnosis = diagnosis;
    this.restart = restart;
    this.context = context;
    this.timers = timers;
    context.setLoggerName(ClusterFinder.class); // Akka's own loggers report only errors
    this.cluster = Cluster.get(context.getSystem());
    this.self = cluster.selfMember().address().toString();
    this.isControlPlane = cluster.selfMember().hasRole(MeshRoles.SYSTEM);
    this.election =
        new FounderElection(
            self,
            uid(cluster),
            isControlPlane,
            former,
            leaseHolders,
            settings,
            new SecureRandom()::nextLong);
  }

  /**
   * Starts the finder of a node.
   *
   * @param name name of the node in its log, such as {@code host}
   * @param leaseHolders see {@link ClusterReturn}
   * @param diagnosis finds out why none of some nodes answers; empty if one does
   * @param restart completed if the ActorSystem must be started again, because it is in a cluster
   *     that it has to leave
   */
  public static void start(
      ActorSystem<?> system,
      String name,
      DiscoverySettings settings,
      FormerCluster former,
      List<String> leaseHolders,
      Function<List<String>, CompletableFuture<Optional<String>>> diagnosis,
      CompletableFuture<Done> restart) {
    Behavior<Message> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new ClusterFinder(
                                name,
                                settings,
                                former,
                                leaseHolders,
                                diagnosis,
                                restart,
                                context,
                                timers)
                            .looking()));
    system.systemActorOf(behavior, NAME, Props.empty());
  }

  /** Makes a node without a finder answer those that look for its cluster. */
  public static void answer(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    String self = cluster.selfMember().address().toString();
    boolean isControlPlane = cluster.selfMember().hasRole(MeshRoles.SYSTEM);
    Behavior<Message> behavior =
        Behaviors.receive(Message.class)
            .onMessage(
                Query.class,
                query -> {
                  query
                      .replyTo()
                      .tell(
                          new NodeStatus(
                              self,
                              uid(cluster),
                              isControlPlane,
                              stage(cluster),
                              false,
                              Optional.empty()));
                  return Behaviors.same();
                })
            .onAnyMessage(other -> Behaviors.same())
            .build();
    system.systemActorOf(behavior, NAME, Props.empty());
  }

  private Behavior<Message> looking() {
    timers.startTimerWithFixedDelay(Timer.NEXT, isControlPlane ? INTERVAL : HOST_INTERVAL);
    timers.startTimerWithFixedDelay(Timer.LOOKUP, Duration.ZERO, LOOKUP_INTERVAL);
    return Behaviors.receive(Message.class)
        .onMessage(Query.class, this::onQuery)
        .onMessage(NodeStatus.class, this::onStatus)
        .onMessageEquals(Timer.LOOKUP, this::onLookup)
        .onMessage(Listed.class, this::onListed)
        .onMessageEquals(Timer.NEXT, this::onNext)
        .onMessage(Explained.class, this::onExplained)
        .build();
  }

  private Behavior<Message> onQuery(Query query) {
    election.heard(query.sender(), System.nanoTime());
    query.replyTo().tell(election.status(stage()));
    return Behaviors.same();
  }

  private Behavior<Message> onStatus(NodeStatus status) {
    election.heard(status, System.nanoTime());
    return Behaviors.same();
  }

  private Behavior<Message> onLookup() {
    context.pipeToSelf(
        settings
            .source()
            .map(source -> source.addresses(context.getSystem()).toCompletableFuture())
            .orElseGet(() -> CompletableFuture.completedFuture(settings.seeds())),
        (nodes, failure) ->
            failure == null
                ? new Listed(nodes, Optional.empty())
                : new Listed(List.of(), Optional.of(AddressSource.reason(failure))));
    return Behaviors.same();
  }

  /** If a lookup fails, the nodes that were found before remain known. */
  private Behavior<Message> onListed(Listed latest) {
    if (latest.problem().isEmpty()) {
      election.listed(latest.nodes());
    }
    listed = latest.problem().isEmpty() ? latest : new Listed(listed.nodes(), latest.problem());
    return Behaviors.same();
  }

  private Behavior<Message> onNext() {
    Stage stage = stage();
    if (stage == Stage.UP) {
      timers.cancelAll();
      probes.clear();
      return Behaviors.same();
    }
    Map<String, Answer> machines = probe();
    Set<String> asked = election.asks(machines, System.nanoTime());
    Query query = new Query(election.status(stage), context.getSelf().narrow());
    asked.forEach(node -> finder(context.getSystem(), node).tell(query));
    Step step = election.next(stage, reachableMembers(), machines, System.nanoTime());
    if (!(step instanceof Step.Wait) && !last.equals(Optional.of(step))) {
      last = Optional.of(step); // after a wait for answers, Akka is still trying to join
      take(step);
    }
    report(new WaitingReason(step, listed.nodes(), listed.problem(), silent(machines, asked)));
    return Behaviors.same();
  }

  private Stage stage() {
    return stage(cluster);
  }

  private static Stage stage(Cluster cluster) {
    MemberStatus status = cluster.selfMember().status();
    if (status == MemberStatus.removed()) {
      return Stage.LOOKING;
    }
    return status == MemberStatus.joining() || status == MemberStatus.weaklyUp()
        ? Stage.JOINING
        : Stage.UP;
  }

  private static long uid(Cluster cluster) {
    return cluster.selfMember().uniqueAddress().longUid();
  }

  /**
   * A node that was started again is in another cluster than the member at its address. But a busy
   * member can be reported as unreachable, and still answer.
   */
  private Set<String> reachableMembers() {
    Set<Member> unreachable = cluster.state().getUnreachable();
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> !unreachable.contains(member) || isPresent(member))
        .map(Member::address)
        .map(Address::toString)
        .collect(Collectors.toSet());
  }

  private boolean isPresent(Member member) {
    String node = member.address().toString();
    return election.isPresent(node, member.uniqueAddress().longUid(), System.nanoTime());
  }

  private Map<String, Answer> probe() {
    Set<String> nodes = election.contacts();
    probes.keySet().retainAll(nodes);
    Map<String, Answer> machines = new HashMap<>();
    for (String node : nodes) {
      ProcessProbe probe =
          probes.computeIfAbsent(
              node, it -> ProcessProbe.ofMovable(AddressFromURIString.parse(it)));
      machines.put(node, ask(node, probe));
    }
    return machines;
  }

  private Answer ask(String node, ProcessProbe probe) {
    if (context.getSystem().settings().config().getString(TRANSPORT).equals("aeron-udp")) {
      return Answer.OPEN; // there is no TCP port to probe
    }
    Answer answer = probe.ask();
    boolean mayHoldLease =
        answer == Answer.REFUSED && leaseHolders.contains(node) && !probe.hasExited();
    return mayHoldLease ? Answer.NONE : answer;
  }

  private static ActorRef<Message> finder(ActorSystem<?> system, String node) {
    return ActorRefResolver.get(system).resolveActorRef(node + "/system/" + NAME);
  }

  private void take(Step step) {
    if (step instanceof Step.Join join) {
      context.getLog().info("{}: joins the cluster of {}", name, String.join(", ", join.nodes()));
      List<Address> nodes = join.nodes().stream().map(AddressFromURIString::parse).toList();
      cluster.manager().tell(new JoinSeedNodes(nodes));
    } else if (step instanceof Step.Create) {
      context.getLog().info("{}: creates a cluster", name);
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    } else if (step instanceof Step.Restart) {
      context.getLog().warn("{}: starts again, to join the cluster of the other nodes", name);
      restart.complete(Done.getInstance());
    }
  }

  // Reports

  private List<String> silent(Map<String, Answer> machines, Set<String> asked) {
    return listed.nodes().stream()
        .filter(machines::containsKey)
        .filter(node -> machines.get(node) != Answer.OPEN || asked.contains(node))
        .filter(node -> !election.isPresent(node, System.nanoTime()))
        .toList();
  }

  /** Logs each reason once, when it has lasted for a moment. */
  private void report(WaitingReason current) {
    long nowNs = System.nanoTime();
    if (!reason.equals(Optional.of(current))) {
      reason = Optional.of(current);
      reasonSinceNs = nowNs;
      isReported = false;
    }
    if (!isReported && nowNs - reasonSinceNs >= BEFORE_REPORT.toNanos()) {
      isReported = true;
      CompletableFuture<Optional<String>> silence =
          current.silent().isEmpty()
              ? CompletableFuture.completedFuture(Optional.empty())
              : diagnosis.apply(current.silent());
      context.pipeToSelf(
          silence,
          (text, failure) -> new Explained(current, failure == null ? text : Optional.empty()));
    }
  }

  private Behavior<Message> onExplained(Explained explained) {
    if (reason.equals(Optional.of(explained.reason())) && stage() != Stage.UP) {
      explained
          .reason()
          .text(self, isControlPlane, settings, former, leaseHolders, explained.silence())
          .ifPresent(text -> context.getLog().warn("{}: {}", name, text));
    }
    return Behaviors.same();
  }
}
