package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.compute.collective.Matching.Wait;
import io.rankmesh.internal.compute.collective.Packet.Content;
import io.rankmesh.internal.compute.collective.Packet.Stream;
import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocking sends and receives of one rank over its {@link Peers}. After the first {@link Fault},
 * they throw {@link RankException}. Thread-safe.
 *
 * <p>A receiver on the same node is called on the sender's thread, so nothing is sent while the
 * lock is held.
 */
public final class Endpoint {
  private static final Logger LOG = LoggerFactory.getLogger(Endpoint.class);

  /**
   * How long a send or receive blocks before it first checks that its peer is still running. The
   * interval then doubles up to {@link #LONGEST_PROBE_NANOS}; the call never times out.
   */
  private static final long FIRST_PROBE_NANOS = Duration.ofMillis(100).toNanos();

  private static final long LONGEST_PROBE_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * A blocked call waits {@link #FIRST_PROBE_NANOS} per this many ranks before it checks that its
   * peer is still running. Without this scaling, the checks would overload a large job on few
   * cores.
   */
  private static final int RANKS_PER_INTERVAL = 8;

  /**
   * The number of the {@link PeerMessage.Probe} with which a blocked call first looks for a
   * deadlock. It looks again whenever its count of probes is a power of two.
   */
  private static final int FIRST_CHASE = 4;

  /**
   * The number of bytes in flight above which a send blocks. Each packet counts an extra {@link
   * #PACKET_BYTES}, which also limits the number of packets.
   */
  private static final long BACKLOG_BYTES = 8 << 20;

  private static final int PACKET_BYTES = 4 << 10;

  /**
   * The memory for unreceived messages that the endpoints of one job share in this JVM. Other jobs
   * don't reduce it, or they could make this one deadlock.
   */
  private static final long JOB_BUDGET_BYTES = Runtime.getRuntime().maxMemory() / 4;

  /** The number of open endpoints in this JVM, by job or communicator. */
  private static final Map<String, Integer> OPEN = new ConcurrentHashMap<>();

  private final ProcId self;
  private final String name;
  private final GraphCodec codec;
  private final Executor executor;
  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Condition drained = lock.newCondition();
  private final boolean isSingleThreaded;
  private final long firstProbeNanos;
  private final Matching matching;
  private final WaitTime waitTime = new WaitTime();
  private volatile boolean isClosing;

  /** The number of collectives that this rank has entered, by group. */
  private final Map<String, Long> entered = new HashMap<>();

  private final Peers peers;
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private long backlogBytes;

  /**
   * The permission to send a packet: its sequence number, and the bytes that it counts toward
   * {@link #BACKLOG_BYTES}.
   */
  private record Admission(int number, long cost) {}

  private Endpoint(
      ActorSystem<?> system,
      SpawnContext spawn,
      GraphCodec codec,
      String name,
      boolean isSingleThreaded) {
    this.self = spawn.proc();
    this.name = spawn.meshName() + "/" + name;
    this.codec = codec;
    this.executor = MeshProps.executor(system);
    this.isSingleThreaded = isSingleThreaded;
    this.firstProbeNanos =
        FIRST_PROBE_NANOS * Math.max(1, spawn.members().size() / RANKS_PER_INTERVAL);
    this.matching =
        new Matching(
            self,
            isSingleThreaded,
            spawn.members().size(),
            () -> JOB_BUDGET_BYTES / OPEN.getOrDefault(job(), 1),
            this::signal);
    this.peers = new Peers(system, spawn, name, this::onPacket);
  }

  /**
   * Opens the endpoint of an actor. It is closed when the actor terminates.
   *
   * @param name equal on all ranks, and used only once by the actor
   * @param isSingleThreaded whether only one thread sends and receives
   */
  public static Endpoint open(
      ActorSystem<?> system,
      SpawnContext spawn,
      GraphCodec codec,
      String name,
      boolean isSingleThreaded) {
    Endpoint endpoint = new Endpoint(system, spawn, codec, name, isSingleThreaded);
    endpoint.peers.open();
    OPEN.merge(endpoint.job(), 1, Integer::sum);
    Runnable withdraw = spawn.runtime().reportProgress(endpoint::progress);
    endpoint
        .peers
        .whenClosed()
        .thenRun(() -> endpoint.isClosing = true)
        .thenRun(
            () -> OPEN.computeIfPresent(endpoint.job(), (job, open) -> open == 1 ? null : open - 1))
        .thenRun(withdraw)
        .thenRun(endpoint::onClosed);
    return endpoint;
  }

  private String job() {
    return self.world() + "/" + name;
  }

  public ProcId proc() {
    return self;
  }

  public GraphCodec codec() {
    return codec;
  }

  /**
   * Returns the {@link Location} to which peers send this endpoint's packets.
   *
   * @param needsPort whether it has peers on other nodes
   * @throws io.rankmesh.MeshException if the port can't be opened
   */
  public Location location(boolean needsPort) {
    return peers.location(needsPort);
  }

  /** Sets the locations of all peers, so that this endpoint need not look them up. */
  public void use(LocationTable table) {
    peers.use(table);
  }

  /**
   * Records that this rank enters a collective. Returns how many it has entered in the call's
   * group, including this one.
   */
  long enter(Call call) {
    return locked(() -> {
      throwIfFailed(call);
      return entered.merge(call.group().id(), 1L, Long::sum);
    });
  }

  /**
   * Sends a packet to the member at {@code index} in the call's group. Blocks while too much data
   * is in flight.
   *
   * @param isChecked whether to include {@link Call#text}, so that the receiver can check that it
   *     is in the same collective
   */
  void send(Call call, int index, boolean isChecked, Body body) {
    int rank = call.group().rank(index);
    Stream stream = new Stream(self.rank().value(), call.group().id(), call.tag());
    Admission admitted = locked(() -> admit(call, rank, stream, body.size()));
    try {
      Packet packet = Packet.of(stream, admitted.number(), isChecked ? call.text() : "", body);
      peers.send(rank, packet, loss -> onOutcome(admitted.cost(), loss));
    } catch (RuntimeException | Error e) {
      // Fail the peers too. The packet has a sequence number, so its receiver may be waiting for
      // it.
      fail(Fault.threw(self, e));
      throw e;
    }
  }

  private Admission admit(Call call, int rank, Stream stream, long bytes) {
    if (!call.isCollective()) {
      await(call, new int[] {rank}, false, matching.reserve(rank, stream, bytes));
    }
    awaitBacklog(call, BACKLOG_BYTES);
    long cost = bytes + PACKET_BYTES;
    backlogBytes += cost;
    return new Admission(matching.onSent(rank, stream), cost);
  }

  private void onOutcome(long cost, Optional<Peers.Loss> loss) {
    loss.map(Peers.Loss::fault).ifPresent(this::fail);
    update(() -> {
      backlogBytes -= cost;
      drained.signalAll();
    });
  }

  /**
   * Blocks until the next packet from the member at {@code index} in the call's group has arrived.
   */
  Content receive(Call call, int index) {
    Stream stream = new Stream(call.group().rank(index), call.group().id(), call.tag());
    return locked(() -> {
      await(call, new int[] {stream.source()}, true, () -> matching.mailbox().has(stream));
      return matching.take(stream);
    });
  }

  /**
   * Sends a packet to {@code destination}, and then receives one from {@code source}. While the
   * send blocks, the incoming packet may exceed this rank's receive budget, so that ranks which
   * send to each other can't deadlock.
   */
  Content sendReceive(Call call, int destination, Body body, int source) {
    Stream incoming = new Stream(call.group().rank(source), call.group().id(), call.tag());
    update(() -> matching.expect(Optional.of(incoming)));
    try {
      send(call, destination, false, body);
    } finally {
      update(() -> matching.expect(Optional.empty()));
    }
    return receive(call, source);
  }

  /** Blocks until a packet from any member of the call's group has arrived. */
  Content receiveAny(Call call) {
    Group group = call.group();
    int[] sources = group.size() == 1 ? new int[] {0} : group.others();
    Supplier<Optional<Stream>> oldest = () -> matching.mailbox().oldest(group.id(), call.tag());
    return locked(() -> {
      int[] ranks = IntStream.of(sources).map(group::rank).toArray();
      await(call, ranks, true, () -> oldest.get().isPresent());
      return matching.take(oldest.get().orElseThrow());
    });
  }

  private void await(Call call, int[] ranks, boolean isReceive, BooleanSupplier isOver) {
    throwIfFailed(call);
    if (isOver.getAsBoolean()) {
      return;
    }
    Wait wait = matching.begin(call, ranks, isReceive, isOver, System.nanoTime());
    // Count the time as waiting only in a job or a collective. An actor keeps working during its
    // sends and receives.
    boolean isHeldUp = isSingleThreaded || call.isCollective();
    if (isHeldUp) {
      waitTime.begin(wait.sinceNanos());
    }
    try {
      long intervalNanos = firstProbeNanos;
      long remainingNanos = intervalNanos;
      int probes = 0;
      while (!matching.isOver(wait)) {
        throwIfFailed(call);
        if (remainingNanos <= 0) {
          probes++;
          matching.probe(wait, probes >= FIRST_CHASE && Integer.bitCount(probes) == 1);
          intervalNanos =
              Math.max(firstProbeNanos, Math.min(2 * intervalNanos, LONGEST_PROBE_NANOS));
          remainingNanos = intervalNanos;
        }
        remainingNanos = changed.awaitNanos(remainingNanos);
      }
    } catch (InterruptedException e) {
      onInterrupted(call);
    } finally {
      matching.end(wait);
      if (isHeldUp) {
        waitTime.end(System.nanoTime());
      }
    }
    throwIfFailed(call);
  }

  /** Blocks until all packets that were sent have arrived. */
  public void flush(Call call) {
    update(() -> awaitBacklog(call, 0));
  }

  /**
   * Blocks until at most {@code bytes} of sent data are unacknowledged. A dead peer can't block it
   * for ever, because {@link Peers} reports the arrival or loss of every packet.
   */
  private void awaitBacklog(Call call, long bytes) {
    if (backlogBytes > bytes) {
      peers.flush();
    }
    try {
      while (backlogBytes > bytes && matching.fault().isEmpty()) {
        drained.await();
      }
    } catch (InterruptedException e) {
      onInterrupted(call);
    }
    throwIfFailed(call);
  }

  private void onInterrupted(Call call) {
    Thread.currentThread().interrupt();
    matching.fail(Fault.of(self, "was interrupted in " + call));
  }

  private void throwIfFailed(Call call) {
    if (matching.fault().isPresent()) {
      wakeAll();
      throw failure(call);
    }
  }

  /** Returns the exception for a call on an endpoint that has failed. */
  RankException failure(Call call) {
    Fault fault = fault().orElseThrow();
    return fault.toException("%s failed on %s: %s".formatted(call, self, fault.text()));
  }

  /** Fails this endpoint and those of its peers. Returns the exception for the caller. */
  RankException fail(Call call, Fault fault) {
    fail(fault);
    return failure(call);
  }

  /** Fails this endpoint and those of its peers, unless it has failed already. */
  public void fail(Fault fault) {
    change(() -> matching.fail(fault));
  }

  public Optional<Fault> fault() {
    return locked(matching::fault);
  }

  /** Returns the ranks that a blocked send or receive waits for. */
  public RankSet awaitedRanks() {
    return locked(() ->
        RankSet.of(matching.waits().stream().flatMapToInt(wait -> IntStream.of(wait.peers()))));
  }

  /** Tells the peers that this rank will send and receive nothing more. */
  public void leave() {
    update(matching::leave);
  }

  public void close() {
    peers.close();
  }

  /** Completes when the endpoint is closed. From then on, it has a {@link #fault}. */
  public CompletableFuture<Done> whenClosed() {
    return closed;
  }

  private void onClosed() {
    change(() -> {
      warnAboutUnreceived();
      matching.failAlone(Fault.of(self, "was stopped"));
    });
    closed.complete(Done.getInstance());
  }

  private void warnAboutUnreceived() {
    Map<Integer, List<Integer>> sourcesByTag =
        matching.mailbox().clear().stream()
            .filter(stream -> stream.tag() != Packet.COLLECTIVE)
            .collect(
                Collectors.groupingBy(
                    Stream::tag, Collectors.mapping(Stream::source, Collectors.toList())));
    sourcesByTag.forEach((tag, sources) ->
        LOG.warn(
            "{} has not received all messages with tag {} from {}[{}]; each send needs a receive",
            self,
            tag,
            self.world(),
            RankSet.of(sources)));
  }

  /** Handles an incoming packet, on the thread of a connection or of a sender on this node. */
  private void onPacket(Packet packet) {
    Content content = packet.read();
    if (content.stream().tag() == Packet.SIGNAL) {
      executor.execute(() -> onSignal(content));
    } else {
      update(() -> {
        matching.onArrived(content);
        changed.signalAll();
      });
    }
  }

  private void onSignal(Content content) {
    byte[] bytes = new byte[content.body().remaining()];
    content.body().get(bytes);
    PeerMessage signal = codec.deserialize(bytes, PeerMessage.class);
    change(() -> matching.onSignal(content.stream().source(), signal));
  }

  private void signal(int rank, PeerMessage signal) {
    executor.execute(() -> sendSignal(rank, signal));
  }

  private void sendSignal(int rank, PeerMessage signal) {
    Stream stream = new Stream(self.rank().value(), "", Packet.SIGNAL);
    Body body = Body.of(ByteBuffer.wrap(codec.serialize(signal)));
    peers.send(
        rank,
        Packet.of(stream, 0, "", body),
        loss -> change(() -> matching.onOutcome(rank, signal, loss)));
  }

  private PeerProgress progress() {
    return locked(() -> {
      Map<String, Long> counts = new HashMap<>();
      entered.forEach((group, count) -> counts.put(name + group, count));
      return new PeerProgress(
          counts,
          matching.waits().stream()
              .filter(wait -> wait.peers().length == 1)
              .map(this::describe)
              .toList(),
          waited());
    });
  }

  /**
   * Returns how long this rank has waited for its peers in total, for progress reports. Empty after
   * the rank has returned or failed, so that it does not look like a straggler. The last report, at
   * closing, has the total again, because it may be a short job's only one.
   */
  private Optional<Duration> waited() {
    return matching.hasEnded() && !isClosing
        ? Optional.empty()
        : Optional.of(waitTime.total(System.nanoTime()));
  }

  private PeerWait describe(Wait wait) {
    Call call = wait.call();
    String group = call.group().id();
    Duration age = Duration.ofNanos(System.nanoTime() - wait.sinceNanos());
    return call.isCollective()
        ? new PeerWait.Collective(
            name + group,
            requireNonNull(entered.get(group)),
            call.toString(),
            RankSet.of(call.group().members().baseRanks()),
            age)
        : new PeerWait.Message(call.toString(), wait.peers()[0], age);
  }

  private void wakeAll() {
    changed.signalAll();
    drained.signalAll();
  }

  /** Changes the state under the lock, and wakes all blocked calls. */
  private void change(Runnable change) {
    update(() -> {
      change.run();
      wakeAll();
    });
  }

  private void update(Runnable update) {
    lock.lock();
    try {
      update.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }
}
