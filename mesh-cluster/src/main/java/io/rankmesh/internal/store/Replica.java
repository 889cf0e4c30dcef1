package io.rankmesh.internal.store;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.SerializationExtension;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.internal.protocol.ReplicaMessage;
import io.rankmesh.internal.protocol.ReplicaMessage.Gossip;
import io.rankmesh.internal.protocol.ReplicaMessage.Read;
import io.rankmesh.internal.protocol.ReplicaMessage.Reply;
import io.rankmesh.internal.protocol.ReplicaMessage.Value;
import io.rankmesh.internal.protocol.ReplicaMessage.Write;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.protocol.routing.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * One node's copy of the store. An operation is a round that asks all members, this node like any
 * other, until enough of them have replied. Gossip brings lagging nodes up to date.
 *
 * <p>A value may exceed a frame, because {@link LinkTransport} carries it. A round has no timeout,
 * so a slow transfer or disk delays it, but can't starve it.
 */
final class Replica {
  static final String NAME = "mesh-store";

  private final ActorContext<Object> context;
  private final ControlPlaneMembers members;
  private final ClusterNode self;
  private final Optional<ActorRef<DiskStore.Command>> disk;
  private final Map<String, Entry> entries;
  private final Map<Long, Round> rounds = new HashMap<>();
  private final Map<Transfer, CompletableFuture<?>> transfers = new HashMap<>();
  private final List<Subscribe> subscribers = new ArrayList<>();

  /** Random, so that a reply to the previous node at this address matches no round. */
  private long lastRound = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);

  private int gossips;

  /** The nodes whose replies an operation needs. */
  enum Quorum {
    NONE,
    MAJORITY,
    ALL
  }

  interface Change {
    StoredData apply(Optional<StoredData> value);
  }

  /** A write if it has a change, otherwise a read. The result is this node's value after it. */
  record Operation(
      String name,
      Optional<Change> change,
      Quorum quorum,
      CompletableFuture<Optional<StoredData>> result) {}

  record Subscribe(String name, Consumer<StoredData> listener) {}

  private record Entry(StoredData data, Value serialized) {}

  private static final class Round {
    final Operation operation;
    final Set<ClusterNode> replied = new HashSet<>();
    final long startedAtNanos = AwakeClock.nanos();
    int ticks;

    Round(Operation operation) {
      this.operation = operation;
    }

    /** Backs off to every fourth tick, so that repetitions do not slow down a busy node further. */
    boolean isRepeatedAtThisTick() {
      return ++ticks == 2 || ticks % 4 == 0;
    }
  }

  private record Transfer(ClusterNode to, String name) {}

  private enum Tick {
    RETRY,
    GOSSIP
  }

  private Replica(
      ActorContext<Object> context,
      ControlPlaneMembers members,
      Optional<ActorRef<DiskStore.Command>> disk,
      Map<String, Entry> entries) {
    this.context = context;
    this.members = members;
    this.self = members.self();
    this.disk = disk;
    this.entries = entries;
  }

  /**
   * @throws io.rankmesh.MeshException if a value in the directory can't be read
   */
  static Behavior<Object> create(
      ActorSystem<?> system,
      StoreSettings settings,
      ControlPlaneMembers members,
      Optional<StoreDirectory> directory) {
    Map<String, Entry> loaded = new HashMap<>();
    directory
        .map(its -> DiskStore.load(system, its))
        .ifPresent(all -> all.forEach((name, data) -> loaded.put(name, entry(system, data))));
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Tick.RETRY, settings.retryInterval());
                  timers.startTimerWithFixedDelay(Tick.GOSSIP, settings.gossipInterval());
                  var disk =
                      directory
                          .map(its -> DiskStore.create(its, settings.warningInterval()))
                          .map(behavior -> context.spawn(behavior, "disk", Replicas.DISPATCHER));
                  return new Replica(context, members, disk, loaded).running();
                }));
  }

  private static Entry entry(ActorSystem<?> system, StoredData data) {
    byte[] bytes = SerializationExtension.get(system).serialize(data).get();
    return new Entry(data, new Value(data.version(), new Payload(0, "", bytes)));
  }

  /** An entry is replaced as a whole, so the state is intact after an exception. */
  private Behavior<Object> running() {
    Behavior<Object> running =
        Behaviors.receive(Object.class)
            .onMessage(Operation.class, operation -> same(() -> onOperation(operation)))
            .onMessage(ReplicaMessage.class, message -> same(() -> onMessage(message)))
            .onMessage(Subscribe.class, subscribe -> same(() -> onSubscribe(subscribe)))
            .onMessageEquals(Tick.RETRY, () -> same(this::onRetry))
            .onMessageEquals(Tick.GOSSIP, () -> same(this::onGossip))
            .build();
    return Behaviors.supervise(running).onFailure(SupervisorStrategy.resume());
  }

  private static Behavior<Object> same(Runnable handler) {
    handler.run();
    return Behaviors.same();
  }

  // Rounds

  private void onOperation(Operation operation) {
    String name = operation.name();
    try {
      operation.change().ifPresent(change -> put(name, change.apply(data(name))));
    } catch (RuntimeException e) {
      operation.result().completeExceptionally(e);
      return;
    }
    rounds.put(++lastRound, new Round(operation));
    ask(lastRound);
  }

  private Value serialized(String name) {
    return requireNonNull(entries.get(name)).serialized();
  }

  private void onRetry() {
    for (long id : List.copyOf(rounds.keySet())) {
      Round round = requireNonNull(rounds.get(id));
      members.missed(AwakeClock.since(round.startedAtNanos));
      if (round.isRepeatedAtThisTick()) {
        ask(id);
      }
    }
  }

  private void ask(long id) {
    if (completeIfEnough(id)) {
      return;
    }
    Round round = requireNonNull(rounds.get(id));
    String name = round.operation.name();
    for (ClusterNode node : members.admitted()) {
      if (round.replied.contains(node)) {
        continue;
      }
      if (round.operation.change().isPresent()) {
        sendValue(node, name, new Write(self, id, name, serialized(name)));
      } else {
        send(node, new Read(self, id, name, version(name)));
      }
    }
  }

  /** The reply of a node that has left since does not count. */
  private boolean completeIfEnough(long id) {
    Round round = requireNonNull(rounds.get(id));
    List<ClusterNode> admitted = members.admitted();
    int needed =
        switch (round.operation.quorum()) {
          case NONE -> 0;
          case MAJORITY -> members.quorum();
          case ALL -> admitted.size();
        };
    boolean isEnough = admitted.stream().filter(round.replied::contains).count() >= needed;
    if (isEnough) {
      rounds.remove(id);
      round.operation.result().complete(data(round.operation.name()));
    }
    return isEnough;
  }

  private void onGossip() {
    List<ClusterNode> others = new ArrayList<>(members.admitted());
    others.remove(self);
    if (!others.isEmpty()) {
      Map<String, RecordVersion> known = new HashMap<>();
      StoredData.names().forEach(name -> known.put(name, version(name)));
      send(others.get(Math.floorMod(gossips++, others.size())), new Gossip(self, known));
    }
  }

  // Messages between replicas

  private void onMessage(ReplicaMessage message) {
    ClusterNode from = message.from();
    if (!members.contains(from)) {
      return;
    }
    if (message instanceof Read read) {
      if (!sendIfNew(from, read.round(), read.name(), read.known())) {
        send(from, new Reply(self, read.round(), read.name(), Optional.empty()));
      }
    } else if (message instanceof Gossip gossip) {
      gossip.known().forEach((name, known) -> sendIfNew(from, 0, name, known));
    } else if (message instanceof Write write) {
      merge(write.name(), write.value());
      Reply stored = new Reply(self, write.round(), write.name(), Optional.empty());
      ActorRef<ReplicaMessage> writer = replica(from);
      LinkTransport transport = LinkTransport.get(context.getSystem());
      whenOnDisk(write.name(), () -> transport.send(writer, stored));
    } else if (message instanceof Reply reply) {
      reply.value().ifPresent(value -> merge(reply.name(), value));
      if (rounds.containsKey(reply.round())) {
        rounds.get(reply.round()).replied.add(from);
        completeIfEnough(reply.round());
      }
    }
  }

  private boolean sendIfNew(ClusterNode to, long round, String name, RecordVersion known) {
    boolean isNew = entries.containsKey(name) && StoredData.mayAdd(name, version(name), known);
    if (isNew) {
      Optional<Value> value = Optional.of(serialized(name));
      sendValue(to, name, new Reply(self, round, name, value));
    }
    return isNew;
  }

  /** Drops the message while the same bucket is in transit, so that repetitions do not pile up. */
  private void sendValue(ClusterNode to, String name, ReplicaMessage message) {
    transfers.values().removeIf(CompletableFuture::isDone);
    if (StoredData.type(name) == Bucket.class) {
      transfers.computeIfAbsent(new Transfer(to, name), none -> send(to, message));
    } else {
      send(to, message);
    }
  }

  private CompletableFuture<?> send(ClusterNode to, ReplicaMessage message) {
    return LinkTransport.get(context.getSystem()).send(replica(to), message).toCompletableFuture();
  }

  private ActorRef<ReplicaMessage> replica(ClusterNode node) {
    return node.equals(self)
        ? context.getSelf().narrow()
        : ActorRefResolver.get(context.getSystem())
            .resolveActorRef(node.address() + "/system/" + NAME);
  }

  // Values

  private Optional<StoredData> data(String name) {
    return Optional.ofNullable(entries.get(name)).map(Entry::data);
  }

  private RecordVersion version(String name) {
    return data(name).map(StoredData::version).orElse(StoredData.ABSENT);
  }

  @SuppressWarnings("ReferenceEquality") // the same object need not be serialized again
  private void merge(String name, Value value) {
    if (StoredData.mayAdd(name, value.version(), version(name))) {
      StoredData other =
          SerializationExtension.get(context.getSystem())
              .deserialize(value.content().bytes(), StoredData.type(name))
              .get();
      StoredData merged = data(name).map(known -> known.merge(other)).orElse(other);
      put(name, merged == other ? new Entry(other, value) : entry(context.getSystem(), merged));
    }
  }

  private void put(String name, StoredData data) {
    put(name, entry(context.getSystem(), data));
  }

  private void put(String name, Entry entry) {
    if (!data(name).equals(Optional.of(entry.data()))) {
      entries.put(name, entry);
      whenOnDisk(name, () -> {});
      subscribers.stream()
          .filter(subscriber -> subscriber.name().equals(name))
          .forEach(subscriber -> subscriber.listener().accept(entry.data()));
    }
  }

  private void whenOnDisk(String name, Runnable then) {
    byte[] bytes = serialized(name).content().bytes();
    disk.ifPresentOrElse(its -> its.tell(new DiskStore.Store(name, bytes, then)), then);
  }

  private void onSubscribe(Subscribe subscribe) {
    subscribers.add(subscribe);
    data(subscribe.name()).ifPresent(subscribe.listener());
  }
}
