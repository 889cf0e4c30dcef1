package io.rankmesh.internal.link;

import akka.Done;
import akka.actor.ActorPath;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.SenderTerminated;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.concurrent.SharedPool;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.SendMemory;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing links of a node, and the local procs that receive messages over links. Thread-safe;
 * no method blocks.
 */
public final class Links implements Extension {
  /**
   * The props of the link actors. The link actors share their dispatcher with Artery's streams, so
   * that a message between a link and a stream wakes fewer threads. This choice also keeps
   * deserialization off the dispatcher of the cluster's heartbeats.
   */
  static final Props PROPS = MeshProps.on("akka.remote.default-remote-dispatcher");

  /** The dispatcher that serializes and deserializes large values. */
  public static final DispatcherSelector SERIALIZATION_DISPATCHER =
      DispatcherSelector.fromConfig("mesh.serialization-dispatcher");

  private static final Id ID = new Id();

  private final SendMemory sendMemory;
  private final ActorSystem<?> system;
  final LongAdder sentBytes = new LongAdder();

  /** Time after which the sender and the receiver each discard the state of an unused link. */
  final Duration forgetAfter;

  /**
   * How often a link checks whether it can be discarded, because it is unused or its proc is lost.
   */
  final Duration forgetInterval;

  private final LinkSettings settings;
  private final long uid;
  private final String self;
  private final Map<ProcId, LinkedProc> procs = new ConcurrentHashMap<>();

  /** The newest incarnation of each proc that was stopped for a planned restart or move. */
  private final Map<ProcId, Long> handedOver = new ConcurrentHashMap<>();

  private final Set<ProcId> finished = ConcurrentHashMap.newKeySet();
  private final Map<String, Link> links = new ConcurrentHashMap<>();
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong made = new AtomicLong();
  private final AtomicLong lastForgottenEpoch = new AtomicLong();
  private final UndeliveredLog undelivered = new UndeliveredLog();
  private final Lifetime lifetime;
  private final ActorRefPort refs;
  private final Map<PortId, InboundPort> nodePorts = new ConcurrentHashMap<>();
  private final ActorRef<LinkEndpoint.Command> endpoint;
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private volatile Supplier<CompletionStage<Done>> beforeClose =
      () -> CompletableFuture.completedFuture(Done.getInstance());

  private Links(ActorSystem<?> system) {
    this.system = system;
    this.settings = settings(system.settings().config());
    Duration outage =
        Settings.at(system.settings().config(), "mesh").positiveDuration("tolerated-outage");
    this.forgetAfter = Duration.ofNanos(Math.max(outage.toNanos(), 2 * settings.delivery()));
    this.forgetInterval = Collections.min(List.of(forgetAfter, Duration.ofMinutes(10)));
    this.sendMemory = new SendMemory(settings);
    this.uid = ((ExtendedActorSystem) Adapter.toClassic(system)).uid(); // as in Akka Cluster
    this.self = system.address().toString();
    this.refs = new ActorRefPort(ActorRefResolver.get(system), new PayloadCodec(system));
    open(ActorRefPort.ID, refs);
    this.endpoint = system.systemActorOf(LinkEndpoint.create(this), LinkEndpoint.NAME, PROPS);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "mesh-links", this::onShutdown);
    this.lifetime = Lifetime.get(system);
    system.systemActorOf(untilTermination(), "mesh-end-of-links", PROPS);
    Adapter.toClassic(system).registerOnTermination(undelivered::endInterval);
    Adapter.toClassic(system).registerOnTermination(SharedPool::onSystemTerminated);
  }

  /**
   * Returns an actor that marks the links as closed when it stops. It stops during shutdown even if
   * a blocked actor keeps the ActorSystem from terminating.
   */
  private Behavior<Void> untilTermination() {
    return Behaviors.receive(Void.class)
        .onSignal(
            PostStop.class,
            stopped -> {
              closed.complete(Done.getInstance());
              undelivered.endInterval();
              return Behaviors.same();
            })
        .build();
  }

  static LinkSettings settings(Config root) {
    String path = "akka.remote.artery.advanced.maximum-frame-size";
    int frame = root.hasPath(path) ? Math.toIntExact(root.getBytes(path)) : 256 * 1024;
    // By default, time out only after a silent rank is reported as lost (at 2.1 times the tolerated
    // silence). That report gives senders a more precise cause.
    Duration delivery = ToleratedSilence.times(2.4, root, Duration.ofSeconds(30));
    return LinkSettings.from(
        Settings.at(root, "mesh.link"), delivery, frame, Runtime.getRuntime().maxMemory());
  }

  public static Links get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Registers a proc to receive messages. Replaces an earlier proc of the same name. */
  public void add(LinkedProc proc) {
    procs.put(proc.id(), proc);
  }

  /** Opens a port of the node itself, for messages that are {@link Target#FOR_REPLIES}. */
  public void open(PortId id, InboundPort port) {
    nodePorts.put(id, port);
  }

  /** Unregisters a proc. It receives no further messages. */
  public void remove(LinkedProc proc) {
    procs.remove(proc.id(), proc);
  }

  /**
   * Records the planned stop of a proc, so that later messages to that incarnation are returned
   * with the restart as their reason.
   */
  public void handOver(ProcId proc, long incarnation) {
    handedOver.put(proc, incarnation);
    system
        .scheduler()
        .scheduleOnce(
            forgetAfter, () -> handedOver.remove(proc, incarnation), MeshProps.executor(system));
  }

  /**
   * Returns why a port is not on this node.
   *
   * @param incarnation the intended incarnation of its proc, or {@link Target#ANY_INCARNATION}
   */
  private FailureCause missing(PortId port, long incarnation) {
    ProcId id = port.owner().owner();
    LinkedProc proc = procs.get(id);
    if (proc != null && isIncarnation(proc, incarnation)) {
      return proc.missing(port);
    }
    Long stopped = handedOver.get(id);
    if (stopped != null && incarnation != Target.ANY_INCARNATION && incarnation <= stopped) {
      return new ProcHealth.Restarting().loss(id);
    }
    return proc == null ? new NoSuchName(id) : new StaleIncarnation(proc.incarnation());
  }

  private static boolean isIncarnation(LinkedProc proc, long incarnation) {
    return incarnation == Target.ANY_INCARNATION || incarnation == proc.incarnation().number();
  }

  /** Returns the proc if it runs on this node, otherwise null. */
  public @Nullable LinkedProc local(ProcId proc) {
    return procs.get(proc);
  }

  /**
   * Returns the link to a node for immediate use, and starts it if necessary. It is discarded if it
   * stays unused.
   *
   * @param address {@code akka://mesh@host:port}
   */
  public Link to(String address) {
    return links.compute(
        address,
        (key, known) -> {
          Link link = known == null ? start(address) : known;
          link.usedAt = System.nanoTime();
          return link;
        });
  }

  /** Returns whether the node at this address has stopped acknowledging what this one sends. */
  public boolean isSilent(String address) {
    Link link = links.get(address);
    return link != null && link.isSilent;
  }

  /**
   * Discards a link if it has been unused for {@code unusedNanos}. Returns true if the link is
   * gone.
   */
  boolean forget(Link link, long epoch, long unusedNanos) {
    Link kept =
        links.computeIfPresent(
            link.peer,
            (key, known) -> {
              if (known != link || System.nanoTime() - known.usedAt < unusedNanos) {
                return known;
              }
              lastForgottenEpoch.accumulateAndGet(epoch, Math::max);
              return null;
            });
    return kept == null;
  }

  /**
   * Completes when all echoes that this node has sent so far have expired, or when this node has
   * closed its links to exit.
   */
  CompletableFuture<?> afterEchoesOrExit() {
    return CompletableFuture.anyOf(closed, AwakeClock.after(Duration.ofNanos(settings.fence())));
  }

  /** Returns an epoch that no discarded link has used. */
  long firstEpoch() {
    return lastForgottenEpoch.get() + 1;
  }

  /**
   * Sends a reply of any size to an actor on any node. Unlike with {@link ActorRef#tell}, the reply
   * survives a broken connection, and a failure is reported. The reply counts as delivered when it
   * is in the recipient's mailbox, or has become a dead letter there. A reply that is returned with
   * an unknown outcome may still arrive.
   *
   * @param message serialized during this call, unless the recipient is on this node
   * @param lane replies to one node keep their order within a lane
   * @throws IllegalArgumentException if the message cannot be serialized
   */
  public <T> void tell(ActorRef<T> recipient, T message, String lane, Outgoing.Listener listener) {
    if (recipient.path().address().hasLocalScope()) {
      recipient.tell(message);
      listener.onBegun();
    } else {
      tellRemote(recipient.path(), refs.codec().encode(message), lane, listener);
    }
  }

  /** Sends a serialized reply to an actor on another node, like {@link #tell}. */
  void tellRemote(ActorPath recipient, Payload message, String lane, Outgoing.Listener listener) {
    to(recipient.address().toString())
        .post(List.of(refs.address(recipient, message, lane, listener)));
  }

  /**
   * Completes when all messages have an outcome or have made no progress for the TTL of an echo,
   * and at the latest after the delivery timeout.
   */
  public CompletableFuture<Done> drain() {
    return AwakeClock.completeOnTimeout(
        drain(settings.echoTtl()), Done.getInstance(), Duration.ofNanos(settings.delivery()));
  }

  /** Completes when all messages have an outcome, or have made no progress for this long. */
  public CompletableFuture<Done> drain(long patienceNanos) {
    return CompletableFuture.allOf(
            links.values().stream()
                .map(link -> link.drain(patienceNanos))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  private CompletionStage<Done> onShutdown() {
    return close(new NodeRemoved(self));
  }

  /**
   * Closes all links because this node exits, so that the other nodes know each outcome. Waits only
   * briefly for an outgoing link that makes no progress, because its peer may be exiting, too. Only
   * the first call has an effect. Completes at the latest after the delivery timeout.
   *
   * @param why the reason with which unhandled and later messages to this node are returned
   */
  public CompletionStage<Done> close(FailureCause why) {
    if (isClosing.compareAndSet(false, true)) {
      CompletableFuture<Done> flushed = new CompletableFuture<>();
      endpoint.tell(new LinkEndpoint.Flush(flushed));
      flushed
          .thenCompose(done -> beforeClose.get())
          .thenCompose(done -> drain(settings.patience()))
          .thenRun(() -> sendFin(why));
      AwakeClock.completeOnTimeout(
          closed, Done.getInstance(), Duration.ofNanos(settings.delivery()));
    }
    return closed;
  }

  /**
   * Records that a JVM proc has finished its planned stop. Closes the links when all procs of this
   * node have finished.
   */
  public CompletionStage<Done> closeAfterLast(ProcId proc, FailureCause why) {
    finished.add(proc);
    return finished.containsAll(procs.keySet())
        ? close(why)
        : CompletableFuture.completedFuture(Done.getInstance());
  }

  /**
   * Sends a FIN on each outgoing link, and the final acks on the incoming ones. Waits longer for
   * the confirmations after a planned restart or move, because only then must each outcome be
   * certain.
   */
  private void sendFin(FailureCause why) {
    links
        .values()
        .forEach(
            link -> link.report((sender, now) -> sender.terminate(new SenderTerminated(), now)));
    boolean isPlanned = why instanceof ProcLost || !handedOver.isEmpty();
    Duration timeout = Duration.ofNanos(isPlanned ? settings.linger() : settings.probeAfter());
    endpoint.tell(new LinkEndpoint.Exit(why, timeout, closed));
  }

  /** Sets the task that sends the last messages of this node. It must complete in bounded time. */
  public void beforeClose(Supplier<CompletionStage<Done>> task) {
    beforeClose = task;
  }

  /**
   * Reports that the process of a node has definitely exited. Messages in transit to it are
   * returned immediately.
   */
  public void ended(long node) {
    links.values().forEach(link -> link.report((sender, now) -> sender.onPeerExited(node, now)));
    endpoint.tell(new LinkEndpoint.PeerExited(node));
  }

  /**
   * Reports that a node was removed, or lost with its host. Messages in transit to it are returned
   * as soon as the last echo to it has expired.
   */
  public void removed(long node) {
    links.values().forEach(link -> link.report((sender, now) -> sender.onRemoved(node, now)));
  }

  /**
   * Reports the loss of a proc that had a node to itself. Messages in transit to that node, and
   * later ones, are returned with the loss as their cause. They are returned as in {@link #ended}
   * if the process has exited, and otherwise as in {@link #removed}. The link is discarded when it
   * has been unused for the TTL of an echo, so the caller must stop sending to that node.
   */
  public void procLost(NodeLost lost) {
    to(lost.address())
        .report((sender, now) -> {
          sender.onLost(lost.uid(), lost.why(), now);
          if (lost.hasExited()) {
            sender.onPeerExited(lost.uid(), now);
          } else {
            sender.onRemoved(lost.uid(), now);
          }
        });
    if (lost.hasExited()) {
      endpoint.tell(new LinkEndpoint.PeerExited(lost.uid()));
    }
  }

  /** Reports which node now runs at an address. Any previous node at that address has exited. */
  public void known(String address, long node) {
    Link link = links.get(address);
    if (link != null) {
      link.report((sender, now) -> sender.onKnown(node));
    }
  }

  /** Counts data that this node has sent without a link. */
  public void countSent(long bytes) {
    sentBytes.add(bytes);
  }

  /** Returns the total size of the payloads that this node has sent to other nodes. */
  public long sentBytes() {
    return sentBytes.sum();
  }

  /** Returns the statistics of all links since this node started. */
  public CompletionStage<NodeLinks> report() {
    List<CompletableFuture<Optional<LinkStats>>> stats =
        links.values().stream().map(Link::stats).toList();
    return CompletableFuture.allOf(stats.toArray(CompletableFuture[]::new))
        .thenApply(all ->
            new NodeLinks(
                self,
                stats.stream()
                    .flatMap(one -> one.join().stream())
                    .sorted(Comparator.comparing(LinkStats::peer))
                    .toList(),
                lost.get()));
  }

  /** Returns the address of this node. */
  public String self() {
    return self;
  }

  /**
   * Counts and logs an undelivered message that cannot be returned to its sender.
   *
   * @param undeliverable as in {@link UndeliveredLog#add}
   */
  public void lost(Object undeliverable) {
    lost.incrementAndGet();
    undelivered.add(undeliverable);
  }

  /** Returns the log for returned messages that their senders do not handle. */
  public UndeliveredLog undelivered() {
    return undelivered;
  }

  public SendMemory sendMemory() {
    return sendMemory;
  }

  public Lifetime lifetime() {
    return lifetime;
  }

  public LinkSettings settings() {
    return settings;
  }

  /** Returns the unique id of this node. */
  public long uid() {
    return uid;
  }

  /** Returns the port for a target. If there is none, returns a port that refuses all messages. */
  public InboundPort port(Target target) {
    PortId port = target.port();
    if (target.isForReplies()) {
      InboundPort own = nodePorts.get(port);
      return own == null ? new InboundPort.Missing(new NoSuchName(port)) : own;
    }
    LinkedProc proc = procs.get(port.owner().owner());
    if (proc == null || !isIncarnation(proc, target.incarnation())) {
      return new InboundPort.Missing(missing(port, target.incarnation()));
    }
    return proc.find(port).orElseGet(() -> new InboundPort.Missing(proc.missing(port)));
  }

  private Link start(String address) {
    Link link = new Link(this, address);
    String name = LinkEndpoint.NAME + "-" + made.incrementAndGet();
    try {
      link.start(system.systemActorOf(Link.LinkSender.create(this, link), name, PROPS));
    } catch (IllegalStateException e) { // the ActorSystem is terminating
      link.start(system.ignoreRef());
      link.terminate();
    }
    return link;
  }

  private static final class Id extends ExtensionId<Links> {
    @Override
    public Links createExtension(ActorSystem<?> system) {
      return new Links(system);
    }
  }
}
