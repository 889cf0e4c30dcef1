package io.rankmesh.internal.cast;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.internal.cast.SentCast.SentEnvelope;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.CastReturned;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The casts that a node sends and receives. Thread-safe. For links, this is a proc of the node
 * itself, which receives the casts of other nodes, and notifications about casts from this node.
 */
public final class Casts implements Extension, LinkedProc {
  /** Name under which each node sends and receives casts. It belongs to no proc. */
  static final ProcId NODE = WorldId.SYSTEM.proc(0);

  static final ActorId CASTS = NODE.actor("casts", 0);

  static final Target NOTICES_TARGET = new Target(CASTS.inbox(), Target.OF_NODE);

  /**
   * How late a CPU-starved node may notice a timeout, in nanoseconds. Until then it may retransmit
   * a cast, which members must not handle twice.
   */
  private static final long LATE = Duration.ofSeconds(30).toNanos();

  private static final Id ID = new Id();

  final Links links;
  final PayloadCodec codec;
  final OpenAsks asks;
  final OpenCasts open;
  final Members.Cache members;

  /** Receives the reports about each envelope of this node, until its outcome is complete. */
  final Map<CastId, Consumer<ValueOverlay<UndeliverableReason>>> sent = new ConcurrentHashMap<>();

  private final AtomicLong castsMade = new AtomicLong();
  private final AtomicInteger castersMade = new AtomicInteger();
  private final Caster shared = caster(returned -> {});
  private final ActorRef<Object> actor;

  private Casts(ActorSystem<?> system) {
    this.links = Links.get(system);
    this.codec = new PayloadCodec(system);
    this.asks = new OpenAsks(system);
    this.open = new OpenCasts(asks, 2 * links.settings().delivery() + LATE);
    this.members = new Members.Cache(links);
    this.actor =
        system.systemActorOf(
            open.behavior(),
            "mesh-casts",
            DispatcherSelector.fromConfig("akka.actor.internal-dispatcher"));
    links.add(this);
    links.beforeClose(() -> CastShutdown.run(system, this));
  }

  public static Casts get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Creates a caster on this node.
   *
   * @param returned as in {@link Caster}
   */
  public Caster caster(Consumer<Undeliverable> returned) {
    ActorId id = NODE.actor("caster", castersMade.getAndIncrement() & Integer.MAX_VALUE);
    return new Caster(this, id, returned);
  }

  /**
   * Returns the caster for casts that need no such notification, such as asks, whose replies
   * include the failures.
   */
  public Caster caster() {
    return shared;
  }

  /** Returns which members on this node have replied to the open and the most recent asks. */
  public List<AskProgress> asks(WorldId world) {
    return asks.progress(world);
  }

  /** Returns true if a member on this node has not replied to an ask that is not long-running. */
  public boolean awaitsReply(ActorId member) {
    return asks.awaits(member);
  }

  /**
   * Returns the port at which nodes receive the casts to a mesh. Casts to different meshes do not
   * wait for each other, unless their port numbers are equal.
   */
  static Target target(WorldId world, String actor, String lane) {
    long number = 1 + (31L * world.hashCode() + actor.hashCode() & Integer.MAX_VALUE);
    return new Target(CASTS.port(number), Target.OF_NODE, lane);
  }

  CastId nextId() {
    return new CastId(links.uid(), castsMade.incrementAndGet());
  }

  /** Returns the address of this node. */
  String self() {
    return links.self();
  }

  /** Starts the periodic checks of open casts, unless they are running. */
  void wake() {
    if (open.startChecks()) {
      actor.tell(new OpenCasts.Wake());
    }
  }

  /**
   * Sends an envelope of this node to the node of its members.
   *
   * @param messages its deserialized messages, if that is this node
   */
  void send(String node, CastEnvelope envelope, List<?> messages, SentEnvelope source) {
    if (node.equals(self())) {
      new LocalFanout(this, envelope, messages).handOutHere(source);
    } else {
      String lane =
          envelope
              .ask()
              .map(CastAsk::lane)
              .orElseGet(() -> Target.lane(envelope.world(), envelope.actor()));
      post(node, target(envelope.world(), envelope.actor(), lane), envelope, source);
    }
  }

  /** Sends a cast, or a notification about one, to another node. */
  void post(String node, Target target, Object message, Outgoing.Listener listener) {
    links.to(node).post(new Outgoing(target, codec.encode(message), listener));
  }

  /**
   * Handles a notification about a cast that this node has sent. If the cast is no longer known,
   * all its members already have an outcome.
   */
  void onReturned(CastReturned returned) {
    Optional.ofNullable(sent.get(returned.cast()))
        .ifPresent(source -> source.accept(returned.reasons()));
  }

  @Override
  public ProcId id() {
    return NODE;
  }

  @Override
  public Incarnation incarnation() {
    return new Incarnation(Target.OF_NODE, links.uid());
  }

  @Override
  public Optional<InboundPort> find(PortId port) {
    if (!port.owner().equals(CASTS)) {
      return Optional.empty();
    }
    return Optional.of(port.index() == PortId.INBOX ? this::readNotice : new CastPort(this));
  }

  @Override
  public UndeliverableReason missing(PortId port) {
    return new NoSuchName(port.owner());
  }

  private InboundPort.Arrival readNotice(Payload payload) {
    CastReturned returned = codec.decode(payload, CastReturned.class);
    return (inbox, headers) -> {
      if (inbox.begin(System.nanoTime())) {
        onReturned(returned);
      }
      return Optional.empty();
    };
  }

  /** Casts have no sender on a proc, so nothing is expected here. */
  @Override
  public void returned(ReturnedMessage undeliverable) {
    links.lost(undeliverable);
  }

  private static final class Id extends ExtensionId<Casts> {
    @Override
    public Casts createExtension(ActorSystem<?> system) {
      return new Casts(system);
    }
  }
}
