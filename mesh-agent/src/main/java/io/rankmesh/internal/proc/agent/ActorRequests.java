package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcAgentCommand.SpawnLocally;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.core.ActorLedger.Origin;
import io.rankmesh.internal.proc.core.Keepalives;
import io.rankmesh.internal.proc.core.SupervisionEvents;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.StartRefusedException;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.proc.ResourceMessage.CreateOrUpdate;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Handles the requests to start, keep alive and describe actors. The requests name an actor by its
 * ID or as a resource. Both have the same effect, except that the name of a resource is never
 * reused.
 */
public record ActorRequests(
    ProcSetup setup,
    Configuration configuration,
    ActorLedger ledger,
    Keepalives keepalives,
    SupervisionEvents events,
    ActorLifecycle actors,
    PayloadCodec codec) {

  /** Starts an actor, and replies when the actor has started or has failed to start. */
  public void onGspawn(Gspawn spawn) {
    Instant startedAt = setup.now();
    boolean isStopping = ledger.isStopping();
    start(spawn)
        .whenComplete((reference, failure) ->
            spawn
                .replyTo()
                .tell(
                    failure == null
                        ? began(spawn, reference, startedAt)
                        : new GspawnResult.Error(
                            configuration.rank(), Throwables.message(failure), isStopping)));
  }

  private CompletableFuture<ActorRef<Object>> start(Gspawn spawn) {
    String type = ActorTypes.simpleName(spawn.actorType());
    Origin origin = new Origin(type, spawn.spawnId(), configuration.rank(), false);
    Slice members = spawn.members().orElseGet(() -> Slice.all(spawn.shape()));
    return start(spawn.actorName(), origin, spawn.actorType(), spawn.params(), members);
  }

  private GspawnResult began(Gspawn spawn, ActorRef<?> reference, Instant startedAt) {
    ActorId actor = setup.proc().actor(spawn.actorName(), 0);
    spawn
        .expiresAfter()
        .ifPresent(timeout -> keepalives.received(actor, timeout, setup.awakeTime()));
    return new GspawnResult.Success(configuration.rank(), actor, reference, startedAt);
  }

  /** Starts an actor without a registered type. Only code in this JVM can request this. */
  public <M> void onSpawnLocally(SpawnLocally<M> spawn) {
    Origin origin = new Origin("started in its JVM", Optional.empty(), configuration.rank(), false);
    actors
        .start(
            spawn.name(),
            origin,
            spawn.messages(),
            Optional.empty(),
            (ports, runtime) -> spawn.behavior().apply(ports))
        .whenComplete((reference, failure) -> {
          if (failure == null) {
            spawn.begun().complete(reference.narrow());
          } else {
            spawn.begun().completeExceptionally(failure);
          }
        });
  }

  public void onCreateOrUpdate(CreateOrUpdate create) {
    create.replyTo().tell(create(create));
  }

  /**
   * Stops an actor without waiting for its termination. If the actor has already failed, its status
   * changes to stopped.
   */
  public void onStop(ResourceMessage.Stop stop) {
    ActorId actor = actor(stop.name());
    if (ledger.isRunning(actor, Optional.empty())) {
      actors.stop(actor, stop.reason());
    } else {
      ledger.stop(actor, stop.reason(), setup.now());
    }
  }

  public void onGetRankStatus(ResourceMessage.GetRankStatus get) {
    get.replyTo().tell(ledger.rankStatus(get.name()));
  }

  public void onGetState(ResourceMessage.GetState get) {
    get.replyTo().tell(ledger.state(get.name(), setup.now()));
  }

  public void onKeepaliveGetState(ResourceMessage.KeepaliveGetState keep) {
    ActorId actor = actor(keep.name());
    if (ledger.isRunning(actor, keep.spawnId())) {
      keepalives.received(actor, keep.expiresAfter(), setup.awakeTime());
    }
    onGetState(new ResourceMessage.GetState(keep.name(), keep.replyTo()));
  }

  /** Creates a resource unless its name is in use, and returns the state afterwards. */
  private ResourceState create(CreateOrUpdate create) {
    ResourceName name = create.name();
    if (ledger.isInUse(name.value())) {
      return ledger.state(name, setup.now());
    }
    if (create.rank().isEmpty()) {
      return refused(name, "the creator's rank of this proc is missing; add it to the request");
    }
    if (ledger.isStopping()) {
      return refused(name, "the proc is stopping");
    }
    ResourceMessage.ActorSpec spec = create.spec();
    Origin origin =
        new Origin(
            ActorTypes.simpleName(spec.actorType()),
            Optional.empty(),
            create.rank().orElseThrow(),
            true);
    if (events.isPoisoned()) {
      String why = "cannot spawn new actors on mesh with supervision events";
      ledger.refused(name.value(), origin, why, setup.now());
    } else {
      start(name.value(), origin, spec.actorType(), spec.params(), Slice.all(spec.shape()))
          .whenComplete((reference, failure) -> {
            if (failure != null) { // a successful start is already in the ledger
              ledger.refused(name.value(), origin, Throwables.message(failure), setup.now());
            }
          });
    }
    return ledger.state(name, setup.now());
  }

  private ResourceState refused(ResourceName name, String why) {
    return new ResourceState(name, new Status.Failed(why), Optional.empty(), setup.now());
  }

  /** Starts an actor of a type that this proc knows. */
  private CompletableFuture<ActorRef<Object>> start(
      String name, Origin origin, String typeName, Payload params, Slice members) {
    if (!configuration.isComplete()) {
      return actors.refused(name, "the proc is not configured yet");
    }
    ActorType<?, ?> type;
    try {
      type = setup.actorTypes().resolve(typeName);
    } catch (IllegalArgumentException e) {
      return actors.refused(name, Throwables.message(e));
    }
    return start(name, origin, type, params, members);
  }

  private <M> CompletableFuture<ActorRef<Object>> start(
      String name, Origin origin, ActorType<M, ?> type, Payload params, Slice members) {
    // Akka keeps the function below as long as the actor lives, so it must let go of the payload.
    AtomicReference<Payload> unread = new AtomicReference<>(params);
    return actors.start(
        name,
        origin,
        type.messages(),
        type.stopMessage(),
        (ports, runtime) -> {
          Object decoded = decode(unread.getAndSet(null), type);
          SpawnContext context =
              new SpawnContext(
                  ports.id(),
                  members.base(),
                  members,
                  setup.localRank(),
                  setup.incarnation().number(),
                  ports,
                  runtime);
          return type.create(context, decoded);
        });
  }

  /**
   * Deserializes an actor's parameters. Runs on the new actor's thread, because they may be large.
   */
  private Object decode(Payload params, ActorType<?, ?> type) {
    try {
      return codec.decode(params, type.params());
    } catch (IllegalArgumentException e) {
      throw new StartRefusedException("invalid parameters: " + Throwables.message(e));
    }
  }

  private ActorId actor(ResourceName name) {
    return setup.proc().actor(name.value(), 0);
  }
}
