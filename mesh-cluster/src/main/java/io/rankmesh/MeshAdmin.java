package io.rankmesh;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.annotation.InternalApi;
import akka.cluster.Cluster;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.Attachment;
import io.rankmesh.internal.client.BackupRequest;
import io.rankmesh.internal.client.ChangeRequests;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.RankSignal;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.diagnosis.HostLookup;
import io.rankmesh.internal.diagnosis.Inspector;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.launch.MeshNode;
import io.rankmesh.internal.membership.ManualDowning;
import io.rankmesh.internal.outputreader.OutputFeed;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HistoryQuery;
import io.rankmesh.internal.protocol.HistoryReply;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.store.Backups;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Operates a mesh: reads the output of ranks, restarts and moves them, drains hosts, and shuts the
 * mesh down. The command line and the HTTP API are built on it. Obtained from {@link Mesh#admin}.
 *
 * <pre>{@code
 * mesh.admin().drain("10.0.0.7:25520").join();
 * }</pre>
 *
 * <p>Thread-safe; only {@link #restore} blocks. Operations that need the control plane fail with
 * {@link MeshException} if it does not reply within {@code mesh.client.control-plane-timeout}.
 */
public final class MeshAdmin {
  private final ControlPlaneClient client;

  MeshAdmin(ControlPlaneClient client) {
    this.client = client;
  }

  /**
   * Returns whether the control plane replies to this node. A control plane node is not ready until
   * it has joined and received the state. Until then, the node does not count towards a quorum, so
   * a rolling update must not stop the next node. This is the readiness of a node that only runs
   * the control plane; for a node of an application, use {@link Mesh#isReady}.
   *
   * @return fails only if the ActorSystem terminates
   */
  public CompletableFuture<Boolean> isReady() {
    return client.forCaller(
        () -> client.ping().handle((reply, failure) -> failure == null && !isCatchingUp()));
  }

  private boolean isCatchingUp() {
    return Mesh.hasCluster(client.system())
        && Cluster.get(client.system()).selfMember().hasRole(MeshRoles.SYSTEM)
        && !MeshNode.get(client.system()).whenCaughtUp().isDone();
  }

  /**
   * Returns the state of the matching worlds, together with reports from their hosts and procs.
   * Hosts and procs that do not reply within {@code mesh.client.inspect-timeout} are omitted.
   *
   * @hidden
   */
  @InternalApi
  public CompletableFuture<Inspection> inspect(SnapshotFilter filter) {
    return client.forCaller(() -> new Inspector(client).inspect(filter));
  }

  /**
   * Inspects ranks of one world, like {@link #inspect(SnapshotFilter)}. The result is empty if the
   * world does not exist.
   *
   * @hidden
   */
  @InternalApi
  public CompletableFuture<Inspection> inspect(SliceName where) {
    return client.forCaller(() -> new Inspector(client).inspect(where));
  }

  /**
   * Reports what ranks are doing, to find the one that holds up the others: the stack traces of
   * busy actors, the last message of idle ones, and unanswered requests. Works while actors are
   * blocked.
   *
   * @return the activity of the ranks, most suspicious first; fails with {@link MeshException} if
   *     the world or the ranks do not exist
   * @hidden
   */
  @InternalApi
  public CompletableFuture<WorldStacks> stacks(SliceName where) {
    return stacks(where, /* allFrames= */ false);
  }

  /**
   * Reports like {@link #stacks(SliceName)}.
   *
   * @param allFrames whether stacks include the frames of the JDK, the mesh and Python's libraries
   * @hidden
   */
  @InternalApi
  public CompletableFuture<WorldStacks> stacks(SliceName where, boolean allFrames) {
    return client.forCaller(() -> new Inspector(client).stacks(where, allFrames));
  }

  /**
   * Returns the worlds that were stopped or evicted, newest first, each as its {@linkplain
   * FinishedWorld#summary summary}. The history is limited by {@code mesh.history}. It is kept in
   * memory, and is lost when all control plane nodes have restarted. In an application that has
   * only run services, it begins with the first call that reads it.
   */
  public CompletableFuture<List<FinishedWorld>> finishedWorlds() {
    return client.forCaller(() ->
        client
            .history(new HistoryQuery.AllFinished(), HistoryReply.Finished.class)
            .thenApply(HistoryReply.Finished::worlds));
  }

  /**
   * Returns a finished world with its procs and hosts; empty if it is not in the history.
   *
   * @param id its {@link FinishedWorld#id}; empty for the newest one of this name
   */
  public CompletableFuture<Optional<FinishedWorld>> finishedWorld(
      WorldId world, Optional<String> id) {
    return client.forCaller(() -> client.finished(world, id));
  }

  /**
   * Changes the outcome of a {@code STOPPED} world to {@code FAILED}, for a failure that became
   * known only after its stop. Best effort: the request is sent once and not acknowledged. If it is
   * lost, the world remains {@code STOPPED}.
   *
   * @hidden
   */
  @InternalApi
  public void markFailed(FinishedWorld world, String cause) {
    client.markFailed(world, cause);
  }

  /**
   * Returns the latest resource usage of the existing worlds that match, sorted by name. It comes
   * from the history, so no host or rank is contacted. Proc labels are ignored.
   *
   * @hidden
   */
  @InternalApi
  public CompletableFuture<List<WorldUsage>> usage(SnapshotFilter filter) {
    return client.forCaller(() ->
        filter.worldLabels().isEmpty()
            ? usageOf(filter.worlds())
            : client
                .snapshot(filter)
                .thenApply(system -> system.worlds().stream().map(WorldSnapshot::world).toList())
                .thenCompose(names ->
                    names.isEmpty()
                        ? CompletableFuture.completedFuture(List.of())
                        : usageOf(names)));
  }

  private CompletableFuture<List<WorldUsage>> usageOf(List<WorldId> worlds) {
    return client
        .history(new HistoryQuery.AllUsage(worlds), HistoryReply.Usages.class)
        .thenApply(HistoryReply.Usages::worlds);
  }

  /**
   * Returns the latest resource usage of a world.
   *
   * @param finishedId the {@link FinishedWorld#id} of a finished world; empty for the existing
   *     world, or else the newest finished one of this name
   * @return fails with {@link MeshException} if there is no such world
   * @hidden
   */
  @InternalApi
  public CompletableFuture<WorldUsage> usage(WorldId world, Optional<String> finishedId) {
    return client.forCaller(() ->
        client
            .history(new HistoryQuery.OneUsage(world, finishedId), HistoryReply.Usages.class)
            .thenApply(found -> found.worlds().get(0)));
  }

  /**
   * Returns the events of a world or slice, and its resource usage over time.
   *
   * @param finishedId as for {@link #usage(WorldId, Optional)}
   * @return fails with {@link MeshException} if the world or the ranks do not exist
   * @hidden
   */
  @InternalApi
  public CompletableFuture<WorldTimeline> timeline(SliceName where, Optional<String> finishedId) {
    return client.forCaller(() ->
        client
            .history(new HistoryQuery.Timeline(where, finishedId), HistoryReply.Timeline.class)
            .thenApply(HistoryReply.Timeline::timeline));
  }

  /**
   * Returns the state of the network links of all hosts and procs. Nodes that do not reply within
   * {@code mesh.client.inspect-timeout} are listed as unresponsive.
   *
   * @hidden
   */
  @InternalApi
  public CompletableFuture<MeshLinks> links() {
    return client.forCaller(() -> new Inspector(client).links());
  }

  /**
   * Passes all output of the worlds that have this {@linkplain WorldSpec#withOutputReader output
   * reader} to a consumer: each byte once and in order, or a {@link RankOutput.Lost} if its host
   * was lost. This includes worlds that have terminated, and those that are created later. A reader
   * should have one subscription at a time.
   *
   * @param consumer called sequentially, on a thread of its own. While it blocks, the output waits
   *     on the hosts, and the ranks block when their spools are full. If it throws, the
   *     subscription is cancelled.
   * @hidden
   */
  @InternalApi
  public CompletableFuture<OutputSubscription> receiveOutput(
      String reader, Consumer<RankOutput> consumer) {
    OutputFeed feed = OutputFeed.ofReader(client, reader, consumer);
    return client.forCaller(() -> OutputSubscription.whenEstablished(client.lifetime(), feed));
  }

  /**
   * Passes the recent output of ranks to a consumer, in the order in which their host has read it.
   * This never slows the ranks down: output that was overwritten is reported as {@link
   * RankOutput.Lost}. A slow host does not delay the others.
   *
   * @param lastLines number of earlier lines to deliver for each rank; 0 for all that the hosts
   *     have kept
   * @param follow if false, the subscription completes when the available output has been
   *     delivered. If true, it includes ranks that start or restart later, and completes after the
   *     world has stopped.
   * @param consumer called sequentially, on a thread that it may block. If it throws, the
   *     subscription is cancelled.
   * @return the subscription, as soon as it is sure to include all lines printed from now on. The
   *     consumer may be called earlier. For a host that did not reply in time, {@code lastLines}
   *     counts from its first reply. The result, or later {@link EventSubscription#whenTerminated},
   *     fails with {@link MeshException} if the world or a rank does not exist, or if output is
   *     missing because a host does not reply.
   */
  public CompletableFuture<EventSubscription> output(
      SliceName where, int lastLines, boolean follow, Consumer<RankOutput> consumer) {
    OutputFeed feed = OutputFeed.ofRanks(client, where, lastLines, follow, consumer);
    return EventSubscription.whenEstablished(
        client.lifetime(), feed.whenEstablished(), feed.whenTerminated(), feed::close);
  }

  /**
   * Opens the standard input of a program whose {@link io.rankmesh.admin.Environment.Exec} accepts
   * input.
   *
   * @return the input; fails with {@link MeshException} if the program has not been started
   */
  public CompletableFuture<ProcInput> input(ProcId proc) {
    return input(SnapshotFilter.world(proc.world()), proc);
  }

  /**
   * Opens the standard input like {@link #input(ProcId)}, but only in a world that matches.
   *
   * @hidden
   */
  @InternalApi
  public CompletableFuture<ProcInput> input(SnapshotFilter world, ProcId proc) {
    return client.forCaller(() ->
        new HostLookup(client, proc)
            .find(world)
            .thenApply(found -> new ProcInput(client, found.proc(), found.node())));
  }

  /**
   * Restarts ranks, including those that have exited. Each has its grace period to stop. This is
   * not a failure: it counts toward no restart limit and never evicts the world. A world that
   * restarts jointly ({@link WorldSpec#withRestartAll}) restarts all of its ranks.
   *
   * <p>Like a move or drain, the restart continues if this application exits or stops waiting, and
   * across a takeover of the control plane.
   *
   * @return the new procs, once all have joined; fails with {@link MeshException} if the restart is
   *     refused, a rank does not return, the world stops, or there is no progress for {@code
   *     mesh.system.change-timeout} plus the grace period
   */
  public CompletableFuture<List<ProcInfo>> restart(SliceName ranks) {
    return client.forCaller(() -> new ChangeRequests(client).restart(ranks, Change.Restart::new));
  }

  /**
   * Moves ranks by {@linkplain #restart restarting} them on other hosts. Later restarts also use
   * the new hosts.
   *
   * @param node address of the target host; empty to let the control plane choose
   * @return the new procs, once all have joined; fails with {@link MeshException} for the same
   *     reasons as {@link #restart}, or if no other host has capacity. A host runs at most {@link
   *     WorldSpec#withProcsPerHost} ranks of a world.
   */
  public CompletableFuture<List<ProcInfo>> move(SliceName ranks, Optional<String> node) {
    return client.forCaller(() ->
        new ChangeRequests(client)
            .restart(ranks, (world, some) -> new Change.Move(world, some, node)));
  }

  /**
   * Sets how many replicas each shard of a service has, while it runs. The number overrides the
   * {@linkplain io.rankmesh.service.ServiceSpec#withReplicas(int) declared} one, through releases
   * and takeovers, until {@link #resetReplicas} or a release that declares this number. No request
   * fails because of the change.
   *
   * @param replicas from 1 to 32, or to the highest declared number if that is more
   * @return completes when the number is stored. The replicas then load or stop, as far as there is
   *     room, which {@link ActorMesh#status} shows. Fails with {@link MeshException} if the service
   *     does not exist, the number is out of range, or a node's declaration has no replicas.
   */
  public CompletableFuture<Done> setReplicas(String service, int replicas) {
    return changeReplicas(service, OptionalInt.empty(), Optional.of(replicas));
  }

  /**
   * {@linkplain #setReplicas Sets the number of replicas} of one shard.
   *
   * <pre>{@code
   * int shard = index.shape().rankOfKey(busyTenant);
   * mesh.admin().setReplicasOfShard("index", shard, 4).join();
   * }</pre>
   */
  public CompletableFuture<Done> setReplicasOfShard(String service, int shard, int replicas) {
    return changeReplicas(service, OptionalInt.of(shard), Optional.of(replicas));
  }

  /** Gives each shard of a service its declared number of replicas again. */
  public CompletableFuture<Done> resetReplicas(String service) {
    return changeReplicas(service, OptionalInt.empty(), Optional.empty());
  }

  /** Gives one shard its declared number of replicas again. */
  public CompletableFuture<Done> resetReplicasOfShard(String service, int shard) {
    return changeReplicas(service, OptionalInt.of(shard), Optional.empty());
  }

  private CompletableFuture<Done> changeReplicas(
      String service, OptionalInt shard, Optional<Integer> replicas) {
    WorldId id = new WorldId(service);
    return client.forCaller(() -> new ChangeRequests(client).setReplicas(id, shard, replicas));
  }

  /**
   * Sends a signal once to each of these ranks that is running, even if its world is stopping.
   *
   * @return completes when the hosts have sent the signal; fails with {@link MeshException} if the
   *     world or a rank does not exist, or if a host does not reply within {@code
   *     mesh.client.control-plane-timeout}. The other hosts send the signal regardless.
   */
  public CompletableFuture<Done> signal(SliceName ranks, Signal signal) {
    return client.forCaller(() -> RankSignal.send(client, ranks, signal));
  }

  /**
   * Sends a signal to all ranks of the matching worlds, like {@link #signal(SliceName, Signal)}.
   */
  public CompletableFuture<Done> signal(SnapshotFilter worlds, Signal signal) {
    return client.forCaller(() -> RankSignal.send(client, worlds, signal));
  }

  /**
   * Drains a host: it receives no new ranks, its ranks move to other hosts, and then it shuts down.
   *
   * <p>The control plane continues the drain even if this application exits or the result times
   * out. Use {@link #cancelDrain} to stop it.
   *
   * @param node address of the host, such as {@code akka://mesh@10.0.0.1:25520} or {@code
   *     10.0.0.1:25520}
   * @return completes when the host has shut down; fails with a {@link MeshException} that lists
   *     the ranks that cannot move, because no other host has capacity or their world does not
   *     restart ranks. Also fails if the drain is cancelled, by a user or because the other hosts
   *     no longer have capacity for its ranks, or if there is no progress for {@code
   *     mesh.client.create-world-timeout} plus the longest grace period.
   */
  public CompletableFuture<Done> drain(String node) {
    return client.forCaller(
        () -> new ChangeRequests(client).drain(new Change.Drain(Addresses.node(node), false)));
  }

  /** Drains a host like {@link #drain}, but stops the ranks that cannot move. */
  public CompletableFuture<Done> forceDrain(String node) {
    return client.forCaller(
        () -> new ChangeRequests(client).drain(new Change.Drain(Addresses.node(node), true)));
  }

  /**
   * Cancels a drain, so that the host receives ranks again. Ranks that have already moved stay
   * where they are.
   *
   * @return fails with {@link MeshException} if the host does not exist or is already shutting down
   */
  public CompletableFuture<Done> cancelDrain(String node) {
    return client.forCaller(() -> new ChangeRequests(client).cancelDrain(Addresses.node(node)));
  }

  /** Stops the matching worlds like {@link Mesh#stop(WorldId...)}. */
  public CompletableFuture<ShutdownReport> stop(SnapshotFilter worlds) {
    return client.forCaller(() -> client.stop(worlds, Optional.empty()));
  }

  /**
   * Saves the worlds and their shipped code into one file, for {@link #restore}. The mesh keeps
   * running. The backup has every change that was accepted before this call.
   *
   * @param file is replaced as a whole. Only its owner can read it, because it has the worlds'
   *     environment variables.
   * @return the worlds in the backup; fails with {@link MeshException} if the control plane can't
   *     write to its store, or the file can't be written
   */
  public CompletableFuture<List<WorldId>> backup(Path file) {
    return client.forCaller(() -> BackupRequest.send(client, file));
  }

  /**
   * What a restore has written.
   *
   * @param mesh the id of the new mesh
   * @param worlds the worlds that continue. Each treats its ranks as lost, and so restarts them
   *     only if it has {@link WorldSpec#withRespawn} or {@link WorldSpec#withRestartAll}.
   * @param leftOut the names of the other worlds, each with the reason
   * @param hosts the addresses of the old hosts that had ranks. No rank is replaced until its host
   *     is known to have exited, or its lease must have expired.
   */
  public record Restored(
      String mesh, List<WorldId> worlds, Map<String, String> leftOut, List<String> hosts) {}

  /**
   * Creates a new mesh from a {@linkplain #backup backup}, or from the surviving store of a broken
   * mesh. That is also how the number of control plane nodes is changed.
   *
   * <p>Writes the store of one control plane node of a new mesh, which has a new id and the old
   * worlds. The other nodes start with empty stores. Blocks, and neither changes the source nor
   * contacts its mesh.
   *
   * @param source a backup, or the directory of a store
   * @param store a directory that is empty or does not exist
   * @param nodes the number of control plane nodes of the new mesh: odd, and 1 to 99
   * @throws MeshException if the source or the directory can't be used
   * @throws IllegalArgumentException if {@code nodes} is even or out of range
   */
  public static Restored restore(Path source, Path store, int nodes) {
    return Backups.restore(source, store, nodes);
  }

  /**
   * Stops every world, every host and the control plane.
   *
   * @return the outcome, once everything has stopped
   */
  public CompletableFuture<ShutdownReport> shutdown() {
    return client.forCaller(() -> client.stop(new StopScope.Everything()));
  }

  /**
   * Marks unreachable nodes as down, so that the cluster removes them. This method is static
   * because it works without a control plane, when {@link Mesh#attach} would fail.
   *
   * <p>The caller must be sure that the nodes and their ranks have stopped. Otherwise a control
   * plane or a rank may run twice.
   *
   * @param contacts surviving members, as for {@link Mesh#attach}; the first to reply downs the
   *     nodes
   * @param nodes addresses such as {@code 10.0.0.1:25520} or {@code akka://mesh@10.0.0.1:25520}
   * @return the members that remain unreachable; fails with {@link MeshException} if no contact
   *     replies. Also fails, without downing any node, if one of them is unknown or reachable.
   */
  public static CompletableFuture<List<String>> down(
      ActorSystem<?> system, List<String> contacts, List<String> nodes) {
    List<String> members;
    try {
      members = Attachment.check(system, contacts);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    Duration timeout = ClientSettings.from(system.settings().config()).attachTimeout();
    return Lifetime.get(system)
        .forCaller(() ->
            ManualDowning.request(
                system, Addresses.spellings(members), Addresses.nodes(nodes), timeout));
  }

  /**
   * Returns a builder of {@code mesh} command lines that reach this mesh from this machine.
   *
   * @hidden
   */
  @InternalApi
  public MeshCommands commands() {
    return client.commands();
  }
}
