package io.rankmesh.internal.node;

import akka.Done;
import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.Subscribe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.ClusterFinder;
import io.rankmesh.internal.discovery.ClusterReturn;
import io.rankmesh.internal.discovery.ClusterReturn.Step;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.discovery.NodeStatus;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.downing.ProcessProbe.Answer;
import io.rankmesh.internal.downing.WaitingNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;

/**
 * How a node enters a cluster if Akka can't do that alone, because the node has a store or no seed
 * nodes. When a control plane node with a store is started again, the hosts of its mesh may still
 * be running. It then returns to their cluster. While it is a member, it stores the addresses of
 * the others for the next start.
 */
public final class ClusterEntry {
  private static final String SEEDS = "akka.cluster.seed-nodes";
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** Delay until members are stored again that could not be stored. */
  private static final Duration RETRY = Duration.ofSeconds(5);

  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

  private enum Retry {
    NOW
  }

  private final Config config;
  private final Optional<DiscoverySettings> discovery;
  private final Optional<Path> store;
  private final Optional<LastMembers> file;
  private final List<String> known;
  private final boolean isNew;
  private final CompletableFuture<Done> restart = new CompletableFuture<>();

  private ClusterEntry(Config config, Optional<DiscoverySettings> discovery, Optional<Path> store) {
    this.config = config;
    this.discovery = discovery;
    this.store = store;
    this.file = store.map(LastMembers::in);
    this.known = file.map(LastMembers::read).orElse(List.of());
    this.isNew = store.filter(StoreDirectory::exists).isEmpty();
  }

  /**
   * Returns the entry of a node with this configuration; empty if the node has seeds and no store.
   *
   * @throws IllegalArgumentException if a setting is invalid; names its path
   */
  public static Optional<ClusterEntry> of(Config config) {
    Optional<DiscoverySettings> discovery = DiscoverySettings.from(config);
    Optional<Path> store =
        StoreSettings.from(config)
            .directory()
            .filter(its -> config.getStringList("akka.cluster.roles").contains(MeshRoles.SYSTEM));
    return discovery.isEmpty() && store.isEmpty()
        ? Optional.empty()
        : Optional.of(new ClusterEntry(config, discovery, store));
  }

  /**
   * Returns the configuration to start the node with. Akka would join the seed nodes before the
   * node has looked for its old cluster.
   */
  public Config config() {
    return known.isEmpty()
        ? config
        : config.withValue(SEEDS, ConfigValueFactory.fromIterable(List.of()));
  }

  /**
   * Returns the addresses that this node tries to join first: those of the members that it knew, or
   * the configured seeds.
   */
  public List<String> seeds() {
    return known.isEmpty() ? config.getStringList(SEEDS) : known;
  }

  /**
   * Completes when the node must be started again, to join hosts that wait for a control plane. A
   * member of one cluster can't join another.
   */
  public CompletableFuture<Done> whenRestart() {
    return restart;
  }

  /**
   * Deletes the state of the system that this node has just created, so that the node can continue
   * the system of the hosts that wait for it. Call this method after the node has ended.
   *
   * @throws IllegalStateException if a file can't be deleted
   */
  public void forget() {
    if (isNew && store.isPresent()) {
      try {
        StoreDirectory.clear(store.get(), StoredData.names());
      } catch (IOException e) {
        throw new IllegalStateException(
            "store " + store.get() + ": can't be emptied: " + StoreDirectory.reason(e), e);
      }
    }
  }

  /**
   * Forgets the other members, because the mesh was stopped. Hosts that run again at their
   * addresses wait for this node, so it must not wait for them. Call this method after the node has
   * ended.
   */
  public void forgetMembers() {
    file.ifPresent(its -> its.write(List.of()));
  }

  /**
   * Enters a cluster, unless Akka does that, and stores its members from then on.
   *
   * @param name name of the node in its log, such as {@code host}
   */
  public void start(ActorSystem<?> system, String name) {
    discovery.ifPresent(
        its ->
            ClusterFinder.start(
                system, name, its, known, nodes -> SeedDiagnosis.of(system, nodes), restart));
    file.ifPresent(
        its ->
            system.systemActorOf(
                Behaviors.<Object>setup(
                    context ->
                        Behaviors.withTimers(
                            timers ->
                                known.isEmpty() || discovery.isPresent()
                                    ? member(context, its)
                                    : new Entering(context, timers, its).look())),
                "mesh-cluster-entry",
                Props.empty()));
  }

  /** Looks for the old cluster until this node is a member of it, or of a new one. */
  private final class Entering {
    private final ActorContext<Object> context;
    private final Cluster cluster;
    private final LastMembers file;
    private final Map<String, ProcessProbe> probes = new HashMap<>();
    private final ClusterReturn decision;

    /** Known nodes that have been started again, too, and are in no cluster. */
    private final Set<String> looking = new HashSet<>();

    private Optional<Step> last = Optional.empty();

    Entering(ActorContext<Object> context, TimerScheduler<Object> timers, LastMembers file) {
      this.context = context;
      context.setLoggerName(ClusterEntry.class); // Akka's own loggers report only errors
      this.file = file;
      this.cluster = Cluster.get(context.getSystem());
      String self = cluster.selfMember().address().toString();
      known.stream()
          .filter(node -> !node.equals(self))
          .forEach(node -> probes.put(node, ProcessProbe.of(AddressFromURIString.parse(node))));
      this.decision = new ClusterReturn(DiscoverySettings.silence(config));
      timers.startTimerWithFixedDelay("look", "look", INTERVAL);
    }

    Behavior<Object> look() {
      return Behaviors.receiveMessage(
          message -> {
            if (cluster.selfMember().status() != MemberStatus.removed()) {
              return member(context, file);
            }
            if (message instanceof NodeStatus status) {
              if (status.stage() == NodeStatus.Stage.LOOKING) {
                looking.add(status.node());
              } else {
                looking.remove(status.node());
              }
              return Behaviors.same();
            }
            Map<String, Answer> answers = new HashMap<>();
            probes.forEach((node, probe) -> answers.put(node, ask(node, probe)));
            Step next = decision.next(answers, System.nanoTime());
            if (!last.equals(Optional.of(next))) {
              last = Optional.of(next);
              take(next);
            }
            return Behaviors.same();
          });
    }

    private Answer ask(String node, ProcessProbe probe) {
      Answer answer = probe.ask();
      if (answer == Answer.OPEN) {
        ClusterFinder.ask(context.getSystem(), node, context.getSelf().narrow());
      }
      return looking.contains(node) ? Answer.REFUSED : answer;
    }

    private void take(Step next) {
      if (next instanceof Step.Join join) {
        context.getLog().info("system: returns to the cluster of {}", join.members());
        join(join.members());
      } else if (next instanceof Step.Wait wait) {
        context
            .getLog()
            .warn(
                "system: waits for {}, which may still be running; its machine does not answer. To"
                    + " create a new cluster at once, delete {}",
                wait.silent(),
                file.file());
      } else {
        join(config.getStringList(SEEDS));
      }
    }

    private void join(List<String> seeds) {
      if (seeds.isEmpty()) {
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
      } else {
        List<Address> addresses = seeds.stream().map(AddressFromURIString::parse).toList();
        cluster.manager().tell(new JoinSeedNodes(addresses));
      }
    }
  }

  /** Stores the other members whenever they change. */
  private Behavior<Object> member(ActorContext<Object> context, LastMembers file) {
    Cluster cluster = Cluster.get(context.getSystem());
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.getSelf().<ClusterDomainEvent>unsafeUpcast().narrow(), MemberEvent.class));
    context
        .getSystem()
        .eventStream()
        .tell(new EventStream.Subscribe<>(WaitingNode.class, context.getSelf().narrow()));
    return Behaviors.receive(Object.class)
        .onMessage(
            WaitingNode.class,
            node -> {
              if (!file.write(List.of(node.address()))) {
                return Behaviors.same();
              }
              context.getLog().warn("system: joins {}, which waits for it", node.address());
              restart.complete(Done.getInstance());
              return Behaviors.stopped();
            })
        .onMessage(MemberEvent.class, event -> store(context, cluster, file))
        .onMessage(Retry.class, retry -> store(context, cluster, file))
        .onAnyMessage(other -> Behaviors.same())
        .build();
  }

  private static Behavior<Object> store(
      ActorContext<Object> context, Cluster cluster, LastMembers file) {
    if (PRESENT.contains(cluster.selfMember().status()) && !file.write(others(cluster))) {
      context.scheduleOnce(RETRY, context.getSelf(), Retry.NOW);
    }
    return Behaviors.same();
  }

  /** Leaves out the nodes of an application, which may be unable to read the mesh's messages. */
  private static List<String> others(Cluster cluster) {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> member.status() != MemberStatus.down())
        .filter(member -> member.getRoles().stream().anyMatch(role -> role.startsWith("mesh-")))
        .map(Member::address)
        .filter(address -> !address.equals(cluster.selfMember().address()))
        .map(Address::toString)
        .toList();
  }
}
