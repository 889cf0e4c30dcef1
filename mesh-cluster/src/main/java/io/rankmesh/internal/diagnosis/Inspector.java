package io.rankmesh.internal.diagnosis;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.stream.javadsl.Source;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queries the agents of procs and hosts. A query does not fail if some of them do not reply. */
public final class Inspector {
  /**
   * Maximum number of outstanding requests. Artery queues 3,072 messages per node and drops the
   * rest.
   */
  static final int MAX_OUTSTANDING = 1000;

  /**
   * A host's timeout, as a multiple of a proc's. A host waits for its procs before it replies, and
   * a busy actor can slow it down.
   */
  private static final int HOST_TO_PROC_TIMEOUT = 5;

  private final ControlPlaneClient client;
  private final Duration timeout;

  public Inspector(ControlPlaneClient client) {
    this.client = client;
    this.timeout = client.settings().inspectTimeout();
  }

  public CompletableFuture<Inspection> inspect(SnapshotFilter filter) {
    return client.snapshot(filter).thenCompose(this::inspect);
  }

  /**
   * Inspects only these ranks, and the hosts that run one of them or have not replied. Fails with
   * {@link io.rankmesh.MeshException} if the world has no such ranks.
   */
  public CompletableFuture<Inspection> inspect(SliceName where) {
    return client
        .snapshot(SnapshotFilter.world(where.world()))
        .thenApply(system -> only(where, system, WorldSnapshot::hosts))
        .thenCompose(this::inspect)
        .thenApply(all -> withoutOtherHosts(where, all));
  }

  /** Removes the hosts that have replied and run none of these ranks. */
  static Inspection withoutOtherHosts(SliceName where, Inspection all) {
    SystemSnapshot system =
        only(
            where,
            all.system(),
            world -> {
              Ranks ranks = Ranks.of(where, world);
              return world.hosts().stream()
                  .filter(host -> isSilentOrHasOne(all.hosts().get(host.node()), ranks, where))
                  .toList();
            });
    return new Inspection(system, all.procs(), all.hosts(), all.timeout());
  }

  private static boolean isSilentOrHasOne(@Nullable HostProcs host, Ranks ranks, SliceName where) {
    return host == null
        || host.procs().stream()
            .map(child -> child.proc().id())
            .filter(proc -> proc.world().equals(where.world()))
            .anyMatch(proc -> ranks.contains(proc.rank().value()));
  }

  /** Returns the snapshot with only these ranks and hosts of the world. */
  static SystemSnapshot only(
      SliceName where, SystemSnapshot system, Function<WorldSnapshot, List<HostInfo>> hosts) {
    if (where.isAll()) {
      return system;
    }
    List<WorldSnapshot> worlds = new ArrayList<>();
    for (WorldSnapshot world : system.worlds()) {
      Ranks ranks = Ranks.of(where, world);
      worlds.add(world.with(hosts.apply(world), ranks.joined(world), ranks.pending(world)));
    }
    return new SystemSnapshot(worlds, system.idleHosts(), system.executionId(), system.epoch());
  }

  private CompletableFuture<Inspection> inspect(SystemSnapshot system) {
    Stream<ProcInfo> all = system.worlds().stream().flatMap(world -> world.procs().stream());
    return procs(all)
        .thenCombine(
            hosts(system), (procs, hosts) -> new Inspection(system, procs, hosts, timeout));
  }

  private CompletableFuture<Map<ProcId, ProcSnapshot>> procs(Stream<ProcInfo> procs) {
    return ask(agents(procs), (proc, replyTo) -> new ProcMessage.Snapshot(replyTo));
  }

  /** Returns the replies of the hosts of these worlds and of idle hosts, by node address. */
  CompletableFuture<Map<String, HostProcs>> hosts(SystemSnapshot system) {
    return ask(hostAgents(system), (node, replyTo) -> new HostMessage.ListProcs(replyTo));
  }

  /** Returns the state of the links of all hosts, and of procs with their own node. */
  public CompletableFuture<MeshLinks> links() {
    return client.snapshot(SnapshotFilter.all()).thenCompose(this::links);
  }

  /**
   * Returns what these ranks are doing. Asks the hosts, which do not depend on replies from actors.
   * Fails with {@link io.rankmesh.MeshException} if the world or the ranks do not exist.
   */
  public CompletableFuture<WorldStacks> stacks(SliceName where, boolean allFrames) {
    return new WorldLookup(client)
        .find(where.world())
        .thenCompose(world -> {
          Ranks chosen = Ranks.of(where, world);
          return this.<String, HostMessage, WorldStacks>ask(
                  hostAgents(world.hosts().stream().map(HostInfo::node)),
                  (node, replyTo) ->
                      new HostMessage.ReadStacks(
                          where.world(), chosen.set(), timeout, Optional.of(allFrames), replyTo),
                  timeout.multipliedBy(HOST_TO_PROC_TIMEOUT))
              .thenApply(replies -> stacks(world, chosen, replies.values()));
        });
  }

  /** Merges the replies of hosts, and adds the ranks that no host has described. */
  private WorldStacks stacks(WorldSnapshot world, Ranks chosen, Collection<WorldStacks> replies) {
    Set<Integer> known =
        replies.stream()
            .flatMap(part -> part.activities().stream())
            .flatMap(one -> one.ranks().stream().boxed())
            .collect(Collectors.toSet());
    List<RankActivity> others = new ArrayList<>();
    for (ProcInfo proc : chosen.joined(world)) {
      int rank = proc.proc().rank().value();
      if (!known.contains(rank)) {
        boolean isExpected =
            proc.health() instanceof ProcHealth.Completed
                || proc.health() instanceof ProcHealth.Stopped;
        Activity what =
            proc.health() instanceof ProcHealth.Alive
                ? new Activity.Other("its host does not respond", true)
                : new Activity.Other(proc.health().toString(), !isExpected);
        others.add(new RankActivity(RankSet.range(rank, rank + 1), what));
      }
    }
    for (PendingRanks pending : chosen.pending(world)) {
      int first = pending.first().rank().value();
      RankSet ranks =
          RankSet.of(
              IntStream.range(first, first + pending.count())
                  .filter(rank -> !known.contains(rank)));
      if (!ranks.isEmpty()) {
        others.add(new RankActivity(ranks, new Activity.Other(pending.activity(), true)));
      }
    }
    List<WorldStacks> all = new ArrayList<>(replies);
    all.add(new WorldStacks(world.world(), others, List.of()));
    return StackAnalysis.merge(world.world(), all);
  }

  private CompletableFuture<MeshLinks> links(SystemSnapshot system) {
    Map<String, TypedSelection<HostMessage>> hosts = hostAgents(system);
    Map<String, TypedSelection<ProcMessage>> procs =
        canReply(system.worlds().stream().flatMap(world -> world.procs().stream()))
            .filter(proc -> !hosts.containsKey(proc.node()))
            .collect(Collectors.toMap(ProcInfo::node, this::agent, (first, second) -> first));
    Set<String> asked = new HashSet<>(hosts.keySet());
    asked.addAll(procs.keySet());
    return this.<String, HostMessage, NodeLinks>ask(
            hosts, (node, replyTo) -> new HostMessage.ListLinks(replyTo))
        .thenCombine(
            this.<String, ProcMessage, NodeLinks>ask(
                procs, (node, replyTo) -> new IntrospectMessage.Links(replyTo)),
            (ofHosts, ofProcs) -> {
              List<NodeLinks> replies = new ArrayList<>(ofHosts.values());
              replies.addAll(ofProcs.values());
              return MeshLinks.of(asked, replies, timeout);
            });
  }

  /** Returns the agents of the hosts of these worlds and of idle hosts, by node address. */
  private Map<String, TypedSelection<HostMessage>> hostAgents(SystemSnapshot system) {
    return hostAgents(
        Stream.concat(
            system.worlds().stream().flatMap(world -> world.hosts().stream()).map(HostInfo::node),
            system.idleHosts().stream()));
  }

  private Map<String, TypedSelection<HostMessage>> hostAgents(Stream<String> nodes) {
    return nodes
        .distinct()
        .collect(
            Collectors.toMap(node -> node, node -> NodeActors.hostAgent(client.system(), node)));
  }

  private Map<ProcId, TypedSelection<ProcMessage>> agents(Stream<ProcInfo> procs) {
    return canReply(procs).collect(Collectors.toMap(ProcInfo::proc, this::agent));
  }

  private static Stream<ProcInfo> canReply(Stream<ProcInfo> procs) {
    return procs.filter(proc -> !proc.health().hasEnded());
  }

  private TypedSelection<ProcMessage> agent(ProcInfo proc) {
    return new TypedSelection<>(client.system(), proc.address().reference());
  }

  /** Sends a request to each recipient, and returns the replies that arrive in time. */
  <K, M, R> CompletableFuture<Map<K, R>> ask(
      Map<K, TypedSelection<M>> recipients, BiFunction<K, ActorRef<R>, M> request) {
    return ask(recipients, request, timeout);
  }

  private <K, M, R> CompletableFuture<Map<K, R>> ask(
      Map<K, TypedSelection<M>> recipients,
      BiFunction<K, ActorRef<R>, M> request,
      Duration within) {
    Map<K, R> replies = new ConcurrentHashMap<>();
    CompletableFuture<Map<K, R>> result = client.pending();
    Source<Done, NotUsed> asks =
        Source.from(recipients.entrySet())
            .mapAsyncUnordered(
                MAX_OUTSTANDING,
                to ->
                    Futures.attempt(
                            to.getValue()
                                .<R>ask(replyTo -> request.apply(to.getKey(), replyTo), within)
                                .thenAccept(reply -> replies.put(to.getKey(), reply)))
                        .thenApply(any -> Done.getInstance()));
    Background.fromAkka(asks.run(client.system()))
        .thenRun(() -> result.complete(Map.copyOf(replies)));
    return result;
  }
}
