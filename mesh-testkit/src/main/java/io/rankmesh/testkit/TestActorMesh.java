package io.rankmesh.testkit;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An {@link ActorMesh} whose members are probes or behaviours in an {@link ActorTestKit}, without a
 * cluster. It corresponds to the {@code TestEntityRef} of Cluster Sharding.
 *
 * <pre>{@code
 * TestActorMesh<Query> index = TestActorMesh.ofProbes(kit, "part=2", Query.class);
 * CompletableFuture<Integer> total = new Search(index.handle()).count("pear");
 * index.probe(0).receiveMessage().replyTo().tell(3);
 * index.probe(1).receiveMessage().replyTo().tell(4);
 * assertEquals(7, total.join());
 * }</pre>
 *
 * <p>The handle is that of a service, and runs the same code as in production: messages must be
 * serializable, asks time out, and a member that throws is replaced. Only the placement of the
 * ranks is up to the test. No rank moves, so no member gets its stop message.
 *
 * <p>The members stop with the kit. A later mesh of the same name in the same kit replaces them, so
 * {@link #close} the earlier one first. Methods block for at most a minute, and then throw {@link
 * AssertionError}. Not thread-safe, but the handle is.
 *
 * @param <M> type of the messages that the members accept
 */
public final class TestActorMesh<M> implements AutoCloseable {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private final ServiceSpec<M> spec;
  private final List<TestProbe<M>> probes;
  private final LocalService<M> service;

  private TestActorMesh(ActorTestKit kit, ServiceSpec<M> spec, List<TestProbe<M>> probes) {
    this(kit, rank -> spec, probes);
  }

  private TestActorMesh(
      ActorTestKit kit, IntFunction<ServiceSpec<M>> specOfRank, List<TestProbe<M>> probes) {
    this.probes = probes;
    this.service = new LocalService<>(kit, specOfRank);
    this.spec = service.spec();
    try {
      service.shards().ranks().stream().forEach(service::start);
    } catch (AssertionError e) {
      service.close();
      throw e;
    }
  }

  /**
   * Runs the members of a service, and waits until they serve. Its preparation runs on the calling
   * thread, for one rank after the other.
   *
   * @throws AssertionError with the cause if a preparation or a start fails
   * @throws IllegalArgumentException if the service has replicas and local shards
   */
  public static <M> TestActorMesh<M> of(ActorTestKit kit, ServiceSpec<M> spec) {
    if (spec.replicas().filter(replicas -> replicas.max() > 1).isPresent()
        && spec.localShards().isPresent()) {
      throw new IllegalArgumentException(
          "service %s: the replicas of a shard would share their files; pass a function that gives each rank a declaration with a directory of its own"
              .formatted(spec.id()));
    }
    return new TestActorMesh<>(kit, spec, List.of());
  }

  /**
   * Runs the members of a service like {@link #of(ActorTestKit, ServiceSpec)}, but as if each rank
   * had a node of its own, for example with its own directory.
   *
   * @param specOfRank returns the declaration for each start of a member, always with the same
   *     name, shape and replicas. Its argument differs for each replica of each shard, and is 0 for
   *     the first one.
   */
  public static <M> TestActorMesh<M> of(ActorTestKit kit, IntFunction<ServiceSpec<M>> specOfRank) {
    return new TestActorMesh<>(kit, specOfRank, List.of());
  }

  /**
   * Creates a mesh with a {@link #probe} on each rank, and a name of its own.
   *
   * @param shape such as {@code part=3}
   * @throws IllegalArgumentException if the shape is invalid
   */
  public static <M> TestActorMesh<M> ofProbes(ActorTestKit kit, String shape, Class<M> messages) {
    List<TestProbe<M>> probes = probes(kit, Shape.parse(shape).size(), messages);
    return new TestActorMesh<>(kit, forwarding(shape, messages, probes), probes);
  }

  /**
   * Creates a mesh with a {@link #probe} for each {@linkplain ServiceSpec#withReplicas(int)
   * replica} of each shard. A read goes to any replica of a shard, unless you {@link #kill} the
   * others.
   *
   * @param replicas of each shard
   * @throws IllegalArgumentException if the shape is invalid, or the number of replicas is
   */
  public static <M> TestActorMesh<M> ofProbes(
      ActorTestKit kit, String shape, int replicas, Class<M> messages) {
    List<TestProbe<M>> probes = new ArrayList<>();
    ServiceSpec<M> spec = forwarding(shape, messages, probes).withReplicas(replicas);
    probes.addAll(probes(kit, spec.shape().size() * replicas, messages));
    return new TestActorMesh<>(kit, spec, probes);
  }

  private static <M> List<TestProbe<M>> probes(ActorTestKit kit, int count, Class<M> messages) {
    return Stream.generate(() -> kit.createTestProbe(messages)).limit(count).toList();
  }

  private static <M> ServiceSpec<M> forwarding(
      String shape, Class<M> messages, List<TestProbe<M>> probes) {
    return ServiceSpec.of(
        "probes-" + NAMES.incrementAndGet(),
        shape,
        messages,
        spawn ->
            Behaviors.monitor(
                messages, probes.get(spawn.proc().rank().value()).ref(), Behaviors.ignore()));
  }

  /** Returns the handle for the code under test. */
  public ActorMesh<M> handle() {
    return service.handle();
  }

  /**
   * Returns the probe that receives the messages for a shard, also after a {@link #restart}. With
   * replicas, it is that of replica 0.
   *
   * @throws IllegalStateException if the members are behaviours
   * @throws IndexOutOfBoundsException if the shard does not exist
   */
  public TestProbe<M> probe(int shard) {
    return probe(shard, 0);
  }

  /** Returns the {@linkplain #probe(int) probe} of one replica of a shard. */
  public TestProbe<M> probe(int shard, int replica) {
    if (probes.isEmpty()) {
      throw new IllegalStateException(
          spec + ": its members are behaviours; create the mesh with ofProbes");
    }
    return probes.get(rankOf(shard, replica));
  }

  /**
   * Lets a shard be missing, as after the crash of all its nodes. The asks that it has begun fail.
   * Other messages wait for a {@link #restart}, so an ask fails only at its timeout. Does nothing
   * if the shard is missing already.
   *
   * @throws IndexOutOfBoundsException if the shard does not exist
   */
  public void kill(int shard) {
    ranksOf(shard).forEach(service::kill);
  }

  /** {@linkplain #kill(int) Kills} one replica of a shard. A read goes to another one at once. */
  public void kill(int shard, int replica) {
    service.kill(rankOf(shard, replica));
  }

  /**
   * Starts a new member for each replica of a shard, with a new preparation, and waits until they
   * serve. Those that are running are {@linkplain #kill killed} first.
   *
   * @throws IndexOutOfBoundsException if the shard does not exist
   */
  public void restart(int shard) {
    kill(shard);
    ranksOf(shard).forEach(service::start);
  }

  /** {@linkplain #restart(int) Restarts} one replica of a shard. */
  public void restart(int shard, int replica) {
    kill(shard, replica);
    service.start(rankOf(shard, replica));
  }

  private IntStream ranksOf(int shard) {
    return service.shards().ranksOf(spec.shape().point(shard).rank());
  }

  private int rankOf(int shard, int replica) {
    int[] ranks = ranksOf(shard).toArray();
    if (replica < 0 || replica >= ranks.length) {
      throw new IndexOutOfBoundsException(
          "%s: shard %s has the replicas 0 to %s, and not %s"
              .formatted(spec, shard, ranks.length - 1, replica));
    }
    return ranks[replica];
  }

  /** Kills all ranks. Their prepared values are closed, as they are when the kit shuts down. */
  @Override
  public void close() {
    service.close();
  }
}
