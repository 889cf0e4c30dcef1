package io.rankmesh.service;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import akka.japi.function.Function;
import akka.japi.function.Function2;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.protocol.service.MemberAdmission;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;

/**
 * The declaration of a service, for {@code Mesh.service}. It corresponds to the {@code Entity} of
 * Cluster Sharding. Immutable.
 *
 * <pre>{@code
 * ServiceSpec<Command> ledger =
 *     ServiceSpec.of("ledger", "part=6", Command.class, spawn -> Ledger.create(spawn, pool))
 *         .withStopMessage(new Ledger.Stop());
 * }</pre>
 *
 * <p>A declaration never leaves its node, so it may use any of the node's objects.
 *
 * @param <M> type of the messages that the members accept
 */
public final class ServiceSpec<M> {

  /** The largest size of a rank, so that no sum of sizes overflows. */
  private static final long MAX_MEMORY = 1L << 48;

  /** Long enough to start two replicas one after the other, if they need no preparation. */
  private static final Duration LEAVE_TIMEOUT_OF_REPLICAS = Duration.ofSeconds(10);

  private static final Duration MAX_RETURN_TIMEOUT = Duration.ofDays(1);

  private final WorldId id;
  private final Shape shape;
  private final Class<M> messages;
  private final Optional<Preparation<?>> preparation;
  private final Function2<SpawnContext, Optional<?>, Behavior<M>> behavior;
  private final Options<M> options;

  /** What the {@code with} methods set. It does not change once a declaration has it. */
  private static final class Options<M> {
    Optional<PerShard> replicas = Optional.empty();
    Optional<M> stopMessage = Optional.empty();
    OptionalInt maxOngoingAsks = OptionalInt.empty();
    PerShard memoryPerRank = PerShard.all(0);
    Optional<LocalShards> localShards = Optional.empty();
    Duration returnTimeout = Duration.ZERO;
    MemberAdmission admission = MemberAdmission.AT_ONCE;

    Options<M> copy() {
      Options<M> copy = new Options<>();
      copy.replicas = replicas;
      copy.stopMessage = stopMessage;
      copy.maxOngoingAsks = maxOngoingAsks;
      copy.memoryPerRank = memoryPerRank;
      copy.localShards = localShards;
      copy.returnTimeout = returnTimeout;
      copy.admission = admission;
      return copy;
    }
  }

  private ServiceSpec(
      WorldId id,
      Shape shape,
      Class<M> messages,
      Optional<Preparation<?>> preparation,
      Function2<SpawnContext, Optional<?>, Behavior<M>> behavior,
      Options<M> options) {
    if (id.isReserved() || id.name().equals(ProcMessage.AGENT_NAME)) {
      throw new IllegalArgumentException(
          "service "
              + id
              + ": the name is reserved; choose one other than system, user or proc_agent that does not start with \"host\"");
    }
    if (!shape.isKnown() || shape.size() > ServiceLayout.MAX_RANKS) {
      throw new IllegalArgumentException(
          "service %s: its shape must have 1 to %s shards, was %s"
              .formatted(id, ServiceLayout.MAX_RANKS, shape));
    }
    this.id = id;
    this.shape = shape;
    this.messages = requireNonNull(messages, "messages");
    this.preparation = preparation;
    this.behavior = behavior;
    this.options = options;
  }

  private ServiceSpec<M> with(Consumer<Options<M>> change) {
    Options<M> changed = options.copy();
    change.accept(changed);
    return new ServiceSpec<>(id, shape, messages, preparation, behavior, changed);
  }

  /**
   * Describes a service whose members start quickly.
   *
   * @param name the name of the world and of its members, {@code [A-Za-z_][A-Za-z0-9_-]*}
   * @param shape the shards, such as {@code part=6}. They spread over all nodes that declare the
   *     service.
   * @param behavior creates the behaviour for each start of a member on this node, on the member's
   *     thread. It may block or throw.
   * @throws IllegalArgumentException if the name or shape is invalid
   */
  public static <M> ServiceSpec<M> of(
      String name, String shape, Class<M> messages, Function<SpawnContext, Behavior<M>> behavior) {
    requireNonNull(behavior, "behavior");
    return new ServiceSpec<>(
        new WorldId(name),
        Shape.parse(shape),
        messages,
        Optional.empty(),
        (spawn, none) -> behavior.apply(spawn),
        new Options<>());
  }

  /**
   * Describes a service whose ranks load on their new node before they leave the old one. The name
   * and shape are those of {@link #of(String, String, Class, Function)}.
   *
   * @param behavior creates the behaviour from the prepared value, on the member's thread. The
   *     previous member has stopped by then, so this is the place to catch up with its writes. A
   *     member that replaces a failed one gets the same value, and so no member may close it.
   * @param <P> type of the prepared value
   * @throws IllegalArgumentException if the name or shape is invalid
   */
  @SuppressWarnings("unchecked") // the value comes from this preparation
  public static <M, P> ServiceSpec<M> of(
      String name,
      String shape,
      Class<M> messages,
      Preparation<P> preparation,
      Function2<SpawnContext, P, Behavior<M>> behavior) {
    requireNonNull(behavior, "behavior");
    return new ServiceSpec<>(
        new WorldId(name),
        Shape.parse(shape),
        messages,
        Optional.of(preparation),
        (spawn, value) -> behavior.apply(spawn, (P) value.orElseThrow()),
        new Options<>());
  }

  /**
   * Returns a copy whose members stop themselves. When its rank moves or stops, a member receives
   * this message once, after its last cast or ask. It should finish its work, and then return
   * {@code Behaviors.stopped()}. A member that takes too long is stopped by force, with a warning.
   *
   * <p>Use it for work that the mesh can't see: in a buffer, a future or a child. Without one, a
   * member still empties its {@code StashBuffer}, and an {@code EventSourcedBehavior} or {@code
   * DurableStateBehavior} finishes its writes.
   *
   * @param message shared by the members on this node, and never serialized
   */
  public ServiceSpec<M> withStopMessage(M message) {
    return with(copy -> copy.stopMessage = Optional.of(requireNonNull(message, "message")));
  }

  /**
   * Returns a copy whose members work on a limited number of asks at a time. Use it if a member
   * hands its requests to a pool or to children, and replies from there. The queue then stays in
   * the mesh, which can skip requests in an overload, and pass them to the next member in a move.
   *
   * <p>An ask is <em>ongoing</em> from the start of its handler until its reply, so reply to each
   * one, with an error if necessary. An ask without a reply counts until shortly after its timeout.
   * While a member is at the limit, further asks wait, and so do the casts behind them. Messages to
   * its own {@code ActorRef}, such as timers and the results of futures, still reach it. In a move,
   * a {@linkplain #withStopMessage stop message} waits for the ongoing asks.
   *
   * <p>It corresponds to {@code max_ongoing_requests} of Ray Serve.
   *
   * @param limit for each member, such as the number of threads in its pool; at least 1
   * @throws IllegalArgumentException if the limit is less than 1
   */
  public ServiceSpec<M> withMaxOngoingAsks(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException(
          "service %s: the limit of ongoing asks must be at least 1, was %s".formatted(id, limit));
    }
    return with(copy -> copy.maxOngoingAsks = OptionalInt.of(limit));
  }

  /**
   * Returns a copy in which each shard has this many <em>replicas</em>: members on different nodes
   * that each hold a copy of the shard. Preparations, members, handles and results still speak of
   * shards.
   *
   * <ul>
   *   <li>A cast or ask reaches each replica of a shard, and its result has one entry for the
   *       shard. {@code Ask.asReplicaRead} asks only one replica.
   *   <li>A node runs at most one replica of each shard, so a cluster with too few nodes runs fewer
   *       replicas. They are in different zones whenever possible.
   *   <li>A planned move or restart of a shard's last serving replica waits until another one
   *       serves. A node that shuts down waits for that up to its {@link #leaveTimeout}.
   * </ul>
   *
   * <p>The mesh copies no state between replicas. Each member loads its shard, and must follow the
   * changes to it. The replicas of a shard run at the same time, so none is its only writer.
   *
   * <p>A new release may declare another number, which applies when all nodes declare it. {@code
   * MeshAdmin.setReplicas} overrides it while the service runs. That needs a call of this method,
   * even with the number 1, as a sign that several members of a shard may run together.
   *
   * @param replicas at least 1, and at most 10,000 for all shards together
   * @throws IllegalArgumentException if the number is outside that range, or the shape has a
   *     dimension called "replica"
   */
  public ServiceSpec<M> withReplicas(int replicas) {
    return withReplicas(_ -> replicas);
  }

  /**
   * Returns a copy with {@linkplain #withReplicas(int) replicas}, whose number depends on the
   * shard.
   *
   * @param replicasOfShard is called now, once for each shard from 0 on
   */
  public ServiceSpec<M> withReplicas(IntUnaryOperator replicasOfShard) {
    if (shape.dimensions().stream().anyMatch(each -> each.name().equals(ServiceLayout.REPLICA))) {
      throw new IllegalArgumentException(
          "service %s: its shape must have only the shards, was %s; remove the dimension replica, and pass its size to withReplicas"
              .formatted(id, shape));
    }
    PerShard replicas =
        perShard("the number of replicas", replicasOfShard::applyAsInt, ServiceLayout.MAX_RANKS);
    if (replicas.sum(shape.size()) > ServiceLayout.MAX_RANKS) {
      throw new IllegalArgumentException(
          "service %s: its shards may have %s replicas together, but have %s"
              .formatted(id, ServiceLayout.MAX_RANKS, replicas.sum(shape.size())));
    }
    return with(copy -> copy.replicas = Optional.of(replicas));
  }

  private PerShard perShard(String what, IntToLongFunction valueOfShard, long max) {
    return PerShard.of(
        shape.size(),
        shard -> {
          long value = valueOfShard.applyAsLong(shard);
          if (value < 1 || value > max) {
            throw new IllegalArgumentException(
                "service %s: %s must be 1 to %s, was %s for shard %s"
                    .formatted(id, what, max, value, shard));
          }
          return value;
        });
  }

  /**
   * Returns a copy that declares how much memory each replica needs, like the request of a
   * Kubernetes pod. A node then takes only as many ranks, of all its services, as fit into its
   * {@code mesh.host.service-memory}, by default 75 % of its heap. A rank counts from the start of
   * its load until its prepared value is closed. A rank that fits nowhere waits, and requests to it
   * fail. The nodes fill to about the same share of their capacities.
   *
   * <p>The mesh does not measure or enforce the size, so declare its peak. A new release may
   * declare another size.
   *
   * @param bytes from 1 to 2<sup>48</sup>
   * @throws IllegalArgumentException if the size is outside that range
   */
  public ServiceSpec<M> withMemoryPerRank(long bytes) {
    return withMemoryPerRank(_ -> bytes);
  }

  /**
   * Returns a copy that {@linkplain #withMemoryPerRank(long) declares the memory} of each shard's
   * replicas, for shards that differ in size.
   *
   * @param bytesOfShard is called now, once for each shard from 0 on
   */
  public ServiceSpec<M> withMemoryPerRank(IntToLongFunction bytesOfShard) {
    PerShard bytes = perShard("the memory per rank in bytes", bytesOfShard, MAX_MEMORY);
    return with(copy -> copy.memoryPerRank = bytes);
  }

  /**
   * Returns a copy for a service whose preparation keeps each shard on the node's disk. The mesh
   * then prefers a node that has a shard's files, and says when a node should delete them.
   *
   * @throws IllegalArgumentException if the service has no preparation
   */
  public ServiceSpec<M> withLocalShards(LocalShards shards) {
    if (preparation.isEmpty()) {
      throw new IllegalArgumentException(
          "service %s: local shards need a preparation that opens their files; pass one to ServiceSpec.of"
              .formatted(id));
    }
    return with(copy -> copy.localShards = Optional.of(requireNonNull(shards, "shards")));
  }

  /**
   * Returns a copy whose replicas wait for their node to return from a restart or a crash, instead
   * of loading elsewhere. A node that shuts down then leaves at once. <b>A shard has one replica
   * fewer during the wait.</b>
   *
   * <p>A replica waits only while another one of its shard serves on a node that stays. The wait
   * ends when a node joins in the place of the old one, whatever its address, or when the time is
   * up. It corresponds to the delayed allocation of Elasticsearch.
   *
   * @param timeout from the start of the node's shutdown, or from its removal after a crash; zero
   *     for no wait. If nodes declare different timeouts, the longest applies.
   * @throws IllegalArgumentException if the service has no replicas, or the timeout is negative or
   *     longer than a day
   */
  public ServiceSpec<M> withReturnTimeout(Duration timeout) {
    if (replicas().isEmpty()) {
      throw new IllegalArgumentException(
          "service %s: only a replica can wait for its node; call withReplicas first"
              .formatted(id));
    }
    if (timeout.isNegative() || timeout.compareTo(MAX_RETURN_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "service %s: the return timeout must be between zero and one day, was %s"
              .formatted(id, timeout));
    }
    return with(copy -> copy.returnTimeout = timeout);
  }

  /** Returns the name of the service's world, which is also the name of each member. */
  public WorldId id() {
    return id;
  }

  public Shape shape() {
    return shape;
  }

  /**
   * Returns the numbers of replicas; empty if the declaration has none.
   *
   * @hidden
   */
  @InternalApi
  public Optional<PerShard> replicas() {
    return options.replicas;
  }

  /**
   * Returns how long a node that shuts down keeps serving while its ranks move: the time that the
   * preparation states, or else 10 s with replicas, or else zero.
   */
  public Duration leaveTimeout() {
    return preparation
        .map(Preparation::leaveTimeout)
        .orElse(replicas().isPresent() ? LEAVE_TIMEOUT_OF_REPLICAS : Duration.ZERO);
  }

  /**
   * Returns the declared memory of a rank, in bytes; 0 if the ranks may fill any node.
   *
   * @hidden
   */
  @InternalApi
  public PerShard memoryPerRank() {
    return options.memoryPerRank;
  }

  public Optional<LocalShards> localShards() {
    return options.localShards;
  }

  /** Returns how long a replica waits for its node to return; zero if it does not wait. */
  public Duration returnTimeout() {
    return options.returnTimeout;
  }

  public Class<M> messages() {
    return messages;
  }

  public Optional<M> stopMessage() {
    return options.stopMessage;
  }

  /** Returns how many asks a member works on at a time; empty if there is no limit. */
  public OptionalInt maxOngoingAsks() {
    return options.maxOngoingAsks;
  }

  public Optional<Preparation<?>> preparation() {
    return preparation;
  }

  /**
   * Returns a copy whose members start only when they are admitted.
   *
   * @hidden
   */
  @InternalApi
  public ServiceSpec<M> withAdmission(MemberAdmission admission) {
    return with(copy -> copy.admission = admission);
  }

  /**
   * Returns what a member waits for before it starts.
   *
   * @hidden
   */
  @InternalApi
  public MemberAdmission admission() {
    return options.admission;
  }

  /**
   * Returns the behaviour for one start of a member.
   *
   * @param prepared the value from the {@link #preparation}, if the service has one
   * @hidden
   */
  @InternalApi
  public Behavior<M> create(SpawnContext context, Optional<?> prepared) {
    return Behaviors.setup(actor -> behavior.apply(context, prepared));
  }

  @Override
  public String toString() {
    return "service " + id + " of " + messages.getName();
  }
}
