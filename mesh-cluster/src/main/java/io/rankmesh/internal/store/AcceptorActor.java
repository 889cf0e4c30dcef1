package io.rankmesh.internal.store;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.controlplane.WorldStore.Superseded;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.membership.ControlPlaneQuorum;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.protocol.StoreMessage;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.store.core.Acceptor;
import io.rankmesh.internal.store.core.Leader;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's {@link Acceptor} of the control plane's store. It sends through {@link
 * LinkTransport}, so messages may exceed Artery's frame size. Writes have no timeout, so a slow
 * network or disk only delays them.
 */
final class AcceptorActor implements Acceptor.Context {
  static final String NAME = "mesh-store";

  /** Runs this actor and its {@link DiskStore} on a thread each. */
  static final Props PROPS = MeshProps.on("mesh.store-dispatcher");

  private static final Logger LOG = LoggerFactory.getLogger(AcceptorActor.class);
  private static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");

  private final ActorContext<Command> context;
  private final ControlPlaneQuorum quorum;
  private final DistributedWorldStore.Listener listener;
  private final Optional<ActorRef<DiskStore.Command>> disk;
  private final String place;
  private final LinkTransport transport;
  private final Acceptor acceptor;
  private Optional<Leader> leader = Optional.empty();
  private CompletableFuture<?> lastReply = CompletableFuture.completedFuture(null);
  private Optional<Flush> flush = Optional.empty();
  private long waitingSinceNanos;

  sealed interface Command {}

  private record Received(StoreMessage message) implements Command {}

  record TakeOver(CompletableFuture<StoredState> reply) implements Command {}

  /**
   * Asks to store world records on a quorum of the control plane nodes. Fails with {@link
   * Superseded} if that epoch is outdated.
   */
  record Save(Epoch epoch, List<WorldRecord> worlds, Instant expired, CompletableFuture<Void> reply)
      implements Command {}

  record StopMesh(CompletableFuture<Void> reply) implements Command {}

  /** Asks for a reply as soon as a leader on this node has nothing left to replicate. */
  record Flush(CompletableFuture<Done> reply) implements Command {}

  private record Tick() implements Command {}

  /**
   * What the actor starts with.
   *
   * @param directory empty if the store is only in memory
   * @param stored the contents of that directory
   */
  record Setup(
      StoreSettings settings,
      ControlPlaneQuorum quorum,
      DistributedWorldStore.Listener listener,
      Optional<StoreDirectory> directory,
      List<StoredData> stored) {}

  private AcceptorActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    StoreSettings settings = setup.settings;
    this.context = context;
    this.quorum = setup.quorum;
    this.listener = setup.listener;
    this.disk =
        setup.directory.map(files ->
            context.spawn(DiskStore.create(files, settings.warningInterval()), "disk", PROPS));
    this.place = setup.directory.map(files -> files.path().toString()).orElse("in memory");
    this.transport = LinkTransport.get(context.getSystem());
    this.acceptor = new Acceptor(quorum.self(), setup.stored, settings.voters(), this);
    timers.startTimerWithFixedDelay(new Tick(), settings.retryInterval());
  }

  static Behavior<Command> create(Setup setup) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    return adapters.around(
        Behaviors.setup(context -> {
          adapters.add(context.getSelf(), StoreMessage.class, Received::new);
          return Behaviors.withTimers(
              timers -> new AcceptorActor(context, timers, setup).running());
        }));
  }

  /**
   * Returns the behaviour, which resumes after an exception. That is safe because the acceptor
   * replaces each bucket of world records as a whole.
   */
  private Behavior<Command> running() {
    Behavior<Command> running =
        Behaviors.receive(Command.class)
            .onMessage(
                Received.class, received -> same(() -> acceptor.onMessage(received.message())))
            .onMessage(TakeOver.class, takeOver -> same(() -> onTakeOver(takeOver)))
            .onMessage(Save.class, save -> same(() -> onSave(save)))
            .onMessage(StopMesh.class, stop -> same(() -> write(Leader::stopMesh, stop.reply())))
            .onMessage(Flush.class, request -> same(() -> onFlush(request)))
            .onMessage(Tick.class, tick -> same(this::onTick))
            .build();
    return Behaviors.supervise(running).onFailure(SupervisorStrategy.resume());
  }

  private static Behavior<Command> same(Runnable handler) {
    handler.run();
    return Behaviors.same();
  }

  private void onTakeOver(TakeOver takeOver) {
    leader = Optional.of(acceptor.lead(UUID.randomUUID().toString(), WallClock.now()));
    write(Leader::state, takeOver.reply());
  }

  private void onSave(Save save) {
    boolean isCurrent =
        leader
            .map(current -> current.state().exceptionally(superseded -> null).getNow(null))
            .filter(state -> state.epoch().equals(save.epoch()))
            .isPresent();
    if (isCurrent) {
      write(current -> current.save(save.worlds(), save.expired()), save.reply());
    } else {
      save.reply().completeExceptionally(new Superseded(save.epoch()));
    }
  }

  private <T> void write(
      Function<Leader, CompletableFuture<T>> operation, CompletableFuture<T> reply) {
    waitingSinceNanos = AwakeClock.nanos();
    lastReply = reply;
    operation
        .apply(leader.orElseThrow())
        .whenComplete((result, failure) -> {
          quorum.reached();
          if (failure == null) {
            reply.complete(result);
          } else {
            reply.completeExceptionally(failure);
          }
        });
  }

  private void onFlush(Flush request) {
    flush = Optional.of(request);
    onTick();
  }

  private void onTick() {
    acceptor.onTick();
    if (leader.filter(Leader::isWaiting).isEmpty()) {
      flush.ifPresent(request -> request.reply().complete(Done.getInstance()));
    }
    if (!lastReply.isDone()) {
      quorum.missed(AwakeClock.since(waitingSinceNanos), leader.flatMap(Leader::obstacle));
    }
  }

  @Override
  public List<ClusterNode> controlPlaneNodes() {
    return quorum.admitted();
  }

  /**
   * Sends a request to the acceptor on a node. Drops {@link StoreMessage.Probe}s while a large
   * message to that node is in transit, so that they don't pile up.
   */
  @Override
  public void send(ClusterNode to, StoreMessage request) {
    TypedSelection<StoreMessage> other = acceptorOn(to);
    if (!(request instanceof StoreMessage.Probe && transport.isSendingTo(other))) {
      transport.send(other, request);
    }
  }

  @Override
  public void store(StoredData data) {
    disk.ifPresent(ref -> ref.tell(new DiskStore.Store(data)));
    if (data instanceof StoredData.Bucket bucket) {
      listener.onBucket(bucket);
    }
  }

  @Override
  public void reply(ClusterNode to, StoreMessage.Status status) {
    TypedSelection<StoreMessage> other = acceptorOn(to);
    Runnable send = () -> transport.send(other, status);
    disk.ifPresentOrElse(ref -> ref.tell(new DiskStore.WhenWritten(send)), send);
  }

  private TypedSelection<StoreMessage> acceptorOn(ClusterNode node) {
    return new TypedSelection<>(context.getSystem(), node.address() + "/system/" + NAME);
  }

  /**
   * Logs a message of the {@link Acceptor}, to the user-facing progress logger if the store is on
   * disk. A store in memory usually belongs to a test or an application, whose log should stay
   * quiet.
   */
  @Override
  public void log(String text) {
    (disk.isPresent() ? PROGRESS : LOG).info("store: {}", text);
  }

  @Override
  public Optional<String> objectionToLead(Optional<String> mesh) {
    return listener.objectionToLead(mesh);
  }

  @Override
  public void onUnopposed(Optional<String> mesh) {
    listener.onUnopposed(mesh);
  }

  @Override
  public void onCaughtUp() {
    quorum.caughtUp();
  }

  @Override
  public void onMeshStopped() {
    listener.onMeshStopped();
  }

  @Override
  public void onRefused(String reason) {
    listener.onRefused("its store %s %s".formatted(place, reason));
  }
}
