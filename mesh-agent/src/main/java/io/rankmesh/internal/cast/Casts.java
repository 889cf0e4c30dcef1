package io.rankmesh.internal.cast;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.internal.cast.LocalFanout.DeliveryRoute;
import io.rankmesh.internal.cast.ReplyParts.ReplyCodec;
import io.rankmesh.internal.cast.ReplyParts.SingleReplies;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.BranchMessage;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReturned;
import io.rankmesh.protocol.routing.CurrentHeaders;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.LinkedHashMap;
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

  static final Target RETURNS_TARGET = new Target(CASTS.inbox(), Target.OF_NODE);

  /** Exceeds the number of casts that nodes usually report shortly before they exit. */
  private static final int REPORTED_KEPT = 10_000;

  /**
   * How late a CPU-starved node may notice a timeout, in nanoseconds. Until then it may retransmit
   * a cast, which members must not handle twice.
   */
  private static final long LATE = Duration.ofSeconds(30).toNanos();

  /** Sender of casts that this node forwards for other nodes. */
  private static final ActorId RELAY = NODE.actor("relay", 0);

  private static final Id ID = new Id();

  final Links links;
  final PayloadCodec codec;
  final ActorSystem<?> system;
  final OpenCasts open;
  final Members.Cache members;
  private final Map<ActorId, Consumer<CastReturned>> casters = new ConcurrentHashMap<>();

  /** The members for which casts of this node were returned recently. Guarded by itself. */
  private final Map<CastId, ValueOverlay<Boolean>> reported = new LinkedHashMap<>();

  private final AtomicLong castsMade = new AtomicLong();
  private final AtomicInteger castersMade = new AtomicInteger();
  private final Caster shared = caster(returned -> {});
  private final ActorRef<Object> actor;

  private Casts(ActorSystem<?> system) {
    this.system = system;
    this.links = Links.get(system);
    this.codec = new PayloadCodec(system);
    this.open = new OpenCasts(2 * links.settings().delivery() + LATE);
    this.members = new Members.Cache(links);
    this.actor =
        system.systemActorOf(
            open.behavior(),
            "mesh-casts",
            DispatcherSelector.fromConfig("akka.actor.internal-dispatcher"));
    links.add(this);
  }

  public static Casts get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Creates a caster on this node.
   *
   * @param returned notified of the members that a cast of this caster could not be delivered to;
   *     called on any thread, must not block
   */
  public Caster caster(Consumer<CastReturned> returned) {
    ActorId id = NODE.actor("caster", castersMade.getAndIncrement() & Integer.MAX_VALUE);
    casters.put(id, returned);
    return new Caster(this, id);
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
    return open.asks(world);
  }

  void forget(ActorId caster) {
    casters.remove(caster);
  }

  /**
   * Returns the port at which nodes receive the casts to a mesh. Casts to different meshes do not
   * wait for each other, unless their port numbers are equal.
   */
  static Target target(WorldId world, String actor) {
    long number = 1 + (31L * world.hashCode() + actor.hashCode() & Integer.MAX_VALUE);
    return new Target(CASTS.port(number), Target.OF_NODE, Target.lane(world, actor));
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

  /** Sends the replies once all members have replied. */
  void collected(ReplyCollector replies) {
    actor.tell(new OpenCasts.Flush(replies));
  }

  /** Delivers a cast of this node to members on the same node. */
  void handOutHere(CastEnvelope envelope, List<?> messages) {
    new LocalFanout(this, envelope, messages).handOut(DeliveryRoute.HERE);
  }

  /** Sends a cast to another node. */
  void post(String node, ActorId sender, CastEnvelope envelope, Runnable whenBegun) {
    Target target = target(envelope.world(), envelope.actor());
    post(node, sender, target, codec.encode(envelope), whenBegun);
  }

  private void post(
      String node, ActorId sender, Target target, Payload payload, Runnable whenBegun) {
    int hops = MessageEnvelope.HOP_LIMIT;
    Outgoing.Listener listener =
        new Outgoing.Listener() {
          @Override
          public void onBegun() {
            whenBegun.run();
          }

          @Override
          public void onReturned(Outgoing message, UndeliverableReason why) {
            returned(
                new ReturnedMessage(
                    new MessageEnvelope(sender, target.port(), payload, message.headers(), hops),
                    why));
          }
        };
    links.to(node).post(new Outgoing(target, payload, listener));
  }

  /**
   * Forwards a cast to another node. The fanout is notified when the cast has begun there, or when
   * the cast must take another route.
   */
  void relay(CastEnvelope envelope, Branch branch, LocalFanout fanout) {
    Optional<CastAsk> ask = envelope.ask().map(asked -> asked.forwardedBy(actor.narrow()));
    post(branch.node(), RELAY, envelope.to(branch, ask), fanout::branchDone);
  }

  /** Sends combined replies to the node that forwarded the ask to this one. */
  void reply(ActorRef<BranchMessage> parent, CastId id, long number, CastReply.Combined replies) {
    parent.tell(new BranchMessage.Replied(id, number, replies, actor.narrow()));
  }

  /**
   * Notifies the sender of a cast, on any node, that some members cannot receive it.
   *
   * @param whenReceived called on any thread when the sender's node has received the notification;
   *     not called if the notification is returned
   */
  void returnToSender(String origin, CastReturned returned, Runnable whenReceived) {
    if (origin.equals(self())) {
      notifyCaster(returned);
      whenReceived.run();
      return;
    }
    post(origin, CASTS, RETURNS_TARGET, codec.encode(returned), whenReceived);
  }

  private void notifyCaster(CastReturned all) {
    CastReturned news = onlyNew(all);
    Consumer<CastReturned> caster = casters.get(news.sender());
    if (caster == null) {
      links.countLost();
    } else if (!news.reasons().isEmpty()) {
      caster.accept(news);
    }
  }

  /**
   * Omits members that were reported before. If a node exits after it has reported some members,
   * its link returns the cast for all of them.
   */
  private CastReturned onlyNew(CastReturned all) {
    ValueOverlay<Boolean> members =
        new ValueOverlay<>(
            all.reasons().runs().stream()
                .map(run -> new Run<>(run.start(), run.end(), true))
                .toList());
    synchronized (reported) {
      ValueOverlay<Boolean> before = reported.remove(all.cast());
      reported.put(all.cast(), before == null ? members : before.merge(members));
      if (reported.size() > REPORTED_KEPT) {
        reported.remove(reported.keySet().iterator().next());
      }
      return before == null ? all : all.without(before);
    }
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
    return Optional.of(
        port.index() == PortId.INBOX ? this::readReturned : new LocalFanout.CastPort(this));
  }

  @Override
  public UndeliverableReason missing(PortId port) {
    return new NoSuchName(port.owner());
  }

  /** Receives a notification about members that a cast from this node could not reach. */
  private InboundPort.Arrival readReturned(Payload payload) {
    CastReturned returned = codec.decode(payload, CastReturned.class);
    return inbox -> {
      if (inbox.begin(System.nanoTime())) {
        notifyCaster(returned);
      }
      return Optional.empty();
    };
  }

  /** Handles a cast, or a notification about one, that was returned to this node. */
  @Override
  public void returned(ReturnedMessage undeliverable) {
    MessageEnvelope envelope = undeliverable.envelope();
    if (envelope.sender().equals(CASTS)) { // a notification for a node that is gone
      links.countLost();
      CastReturned lost = codec.decode(envelope.payload(), CastReturned.class);
      Optional.ofNullable(open.find(lost.cast())).ifPresent(LocalFanout::reported);
    } else {
      CastEnvelope cast = codec.decode(envelope.payload(), CastEnvelope.class);
      boolean wasRelayed = envelope.sender().equals(RELAY);
      CurrentHeaders.run(
          envelope.headers(), () -> returned(cast, undeliverable.reason(), wasRelayed));
    }
  }

  /**
   * Reports the members of a returned cast as failed. Nodes to which the cast would have been
   * forwarded now receive it directly. A member that already has the cast does not handle it twice.
   */
  private void returned(CastEnvelope cast, UndeliverableReason why, boolean wasRelayed) {
    CastFailures failures = CastFailures.ofAll(cast, why);
    LocalFanout fanout = wasRelayed ? open.find(cast.id()) : null;
    if (!cast.members().isEmpty() && cast.ask().isPresent()) {
      new SingleReplies(new ReplyCodec(codec, Integer.MAX_VALUE))
          .of(failures.replies(), cast)
          .forEach(cast.ask().get().replyTo()::tell);
      open.replies(cast.id()).ifPresent(collector -> collector.stopWaitingFor(cast));
    } else if (fanout != null) {
      fanout.reportToCaster(failures);
    } else {
      failures.returned().forEach(part -> returnToSender(cast.origin(), part, () -> {}));
    }
    if (fanout != null) {
      fanout.relay(cast.branches());
      fanout.branchDone();
    } else {
      cast.branches()
          .forEach(
              branch -> post(branch.node(), cast.sender(), cast.to(branch, cast.ask()), () -> {}));
    }
  }

  private static final class Id extends ExtensionId<Casts> {
    @Override
    public Casts createExtension(ActorSystem<?> system) {
      return new Casts(system);
    }
  }
}
