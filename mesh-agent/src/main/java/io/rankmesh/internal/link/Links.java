package io.rankmesh.internal.link;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.StaleIncarnation;
import io.rankmesh.admin.LinkStats;
import io.rankmesh.admin.NodeLinks;
import io.rankmesh.internal.link.core.Frame.Target;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.settings.Settings;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The outgoing links of a node, and the local procs that receive messages over links. Thread-safe;
 * no method blocks.
 */
public final class Links implements Extension {
  /**
   * The dispatcher of Artery's streams, so that messages between a link and a stream wake fewer
   * threads. It also keeps deserialization off the dispatcher of the cluster's heartbeats.
   */
  static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("akka.remote.default-remote-dispatcher");

  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final LinkSettings settings;
  private final long uid;
  private final String self;
  private final Map<ProcId, LinkedProc> procs = new ConcurrentHashMap<>();
  private final Map<String, Link> links = new ConcurrentHashMap<>();
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong made = new AtomicLong();
  private final ActorRef<LinkEndpoint.Command> endpoint;

  private Links(ActorSystem<?> system) {
    this.system = system;
    this.settings = settings(system.settings().config());
    this.uid = ((ExtendedActorSystem) Adapter.toClassic(system)).uid(); // as in Akka Cluster
    this.self = system.address().toString();
    this.endpoint = system.systemActorOf(LinkEndpoint.create(this), LinkEndpoint.NAME, DISPATCHER);
  }

  static LinkSettings settings(Config root) {
    String path = "akka.remote.artery.advanced.maximum-frame-size";
    int frame = root.hasPath(path) ? Math.toIntExact(root.getBytes(path)) : 256 * 1024;
    return LinkSettings.from(Settings.at(root, "mesh.link"), frame);
  }

  public static Links get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Registers a proc to receive messages. Replaces an earlier proc of the same name. */
  public void add(LinkedProc proc) {
    procs.put(proc.id(), proc);
  }

  /** Unregisters a proc. It receives no further messages. */
  public void remove(LinkedProc proc) {
    procs.remove(proc.id(), proc);
  }

  /** Returns the proc if it runs on this node, otherwise null. */
  public LinkedProc local(ProcId proc) {
    return procs.get(proc);
  }

  /**
   * Returns the link to a node, and starts it if necessary.
   *
   * @param address {@code akka://mesh@host:port}
   */
  public Link to(String address) {
    return links.computeIfAbsent(address, this::start);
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
   * as soon as its lease has expired.
   */
  public void removed(long node) {
    links.values().forEach(link -> link.report((sender, now) -> sender.onRemoved(node, now)));
  }

  /** Reports which node now runs at an address. Any previous node at that address has exited. */
  public void known(String address, long node) {
    Link link = links.get(address);
    if (link != null) {
      link.report((sender, now) -> sender.onKnown(node));
    }
  }

  /** Returns the statistics of all links since this node started. */
  public CompletionStage<NodeLinks> report() {
    List<CompletableFuture<LinkStats>> stats = links.values().stream().map(Link::stats).toList();
    return CompletableFuture.allOf(stats.toArray(CompletableFuture[]::new))
        .thenApply(
            all ->
                new NodeLinks(
                    self,
                    stats.stream()
                        .map(CompletableFuture::join)
                        .sorted(Comparator.comparingLong(link -> -link.posted() - link.received()))
                        .limit(NodeLinks.MAX)
                        .toList(),
                    lost.get()));
  }

  /** Returns a message to its sender. If the sender's proc is gone, the message is logged. */
  public void returnToSender(Outgoing message, UndeliverableReason why) {
    returnToSender(new ReturnedMessage(message.envelope(), why));
  }

  /** Returns a message to its sender. If the sender's proc is gone, the message is logged. */
  public void returnToSender(ReturnedMessage undeliverable) {
    LinkedProc proc = procs.get(undeliverable.sender().owner());
    if (proc != null) {
      proc.returned(undeliverable);
      return;
    }
    lost.incrementAndGet();
    system
        .log()
        .warn(
            "{}: a message to {} was not delivered, and the sender's proc has terminated: {}",
            undeliverable.sender(),
            undeliverable.destination(),
            undeliverable.reason());
  }

  /** Returns the address of this node. */
  public String self() {
    return self;
  }

  /** Counts a returned message whose sender is gone. */
  public void countLost() {
    lost.incrementAndGet();
  }

  public LinkSettings settings() {
    return settings;
  }

  /** Returns the unique id of this node. */
  public long uid() {
    return uid;
  }

  /** Returns the port of a message from another node. */
  InboundPort port(Target target) {
    PortId port = target.port();
    LinkedProc proc = procs.get(port.owner().owner());
    if (proc == null) {
      return InboundPort.missing(new NoSuchName(port.owner().owner()));
    }
    long wanted = target.incarnation();
    return wanted == Target.ANY_INCARNATION || wanted == proc.incarnation().start()
        ? proc.find(port).orElseGet(() -> InboundPort.missing(proc.missing(port)))
        : InboundPort.missing(new StaleIncarnation(proc.incarnation()));
  }

  private Link start(String address) {
    Link link = new Link(this, address);
    String name = LinkEndpoint.NAME + "-" + made.incrementAndGet();
    link.start(system.systemActorOf(Link.LinkSender.create(this, link), name, DISPATCHER));
    return link;
  }

  private static final class Id extends ExtensionId<Links> {
    @Override
    public Links createExtension(ActorSystem<?> system) {
      return new Links(system);
    }
  }
}
