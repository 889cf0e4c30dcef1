package io.rankmesh.internal.link;

import akka.Done;
import akka.actor.ActorPath;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.concurrent.SharedPool;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.SendMemory;
import io.rankmesh.internal.link.core.Sender;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.Payload;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;

/** The links of a node to all others. Thread-safe; no method blocks. */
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
  private final LocalPorts ports;
  private final NodeExit exit;
  private final Map<String, Link> links = new ConcurrentHashMap<>();
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong made = new AtomicLong();
  private final AtomicLong lastForgottenEpoch = new AtomicLong();
  private final UndeliveredLog undelivered = new UndeliveredLog();
  private final Lifetime lifetime;
  private final ActorRefPort refs;
  final ActorRef<LinkEndpoint.Command> endpoint;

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
    this.ports = new LocalPorts(system, forgetAfter);
    ports.open(ActorRefPort.ID, refs);
    this.endpoint = system.systemActorOf(LinkEndpoint.create(this), LinkEndpoint.NAME, PROPS);
    this.lifetime = Lifetime.get(system);
    this.exit = new NodeExit(this);
    exit.follow(system);
    Adapter.toClassic(system).registerOnTermination(undelivered::endInterval);
    Adapter.toClassic(system).registerOnTermination(SharedPool::onSystemTerminated);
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

  /** Returns the procs and ports of this node. */
  public LocalPorts ports() {
    return ports;
  }

  public NodeExit exit() {
    return exit;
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

  /**
   * Reports that the process of a node has definitely exited. Messages in transit to it are
   * returned immediately.
   */
  public void ended(long node) {
    reportToAll((sender, now) -> sender.onPeerExited(node, now));
    endpoint.tell(new LinkEndpoint.PeerExited(node));
  }

  /**
   * Reports that a node was removed, or lost with its host. Messages in transit to it are returned
   * as soon as the last echo to it has expired.
   */
  public void removed(long node) {
    reportToAll((sender, now) -> sender.onRemoved(node, now));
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

  void reportToAll(ObjLongConsumer<Sender> event) {
    links.values().forEach(link -> link.report(event));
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
