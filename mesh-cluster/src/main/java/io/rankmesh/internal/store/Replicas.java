package io.rankmesh.internal.store;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.ddata.ReplicatorSettings;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.pattern.Patterns;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import scala.jdk.javaapi.DurationConverters;

/**
 * Reads and writes the replicated data of the control plane's nodes. Each operation needs a
 * majority and is retried until it has one. Methods do not block.
 *
 * <p>The mesh uses its own replicator, on nodes with role {@code mesh-system} only. It does not
 * interfere with an application that uses Distributed Data.
 */
public final class Replicas {
  private static final String REPLICATOR = "mesh-store";

  /** Interval at which subscribers are notified of changes. */
  private static final Duration NOTIFICATIONS = Duration.ofMillis(200);

  /** Fraction of the timeout that the first attempt gets. */
  private static final int FIRST_ATTEMPT = 4;

  /** Delay before a failed attempt is retried. */
  private static final Duration SOON = Duration.ofMillis(50);

  private final ActorSystem<?> system;
  private final Duration replyTimeout;
  private final ControlPlaneMembers members;
  private final ActorRef<Replicator.Command> replicator;

  /**
   * Starts the replicator. If this node stores its data on the disk, the data is read first.
   *
   * @throws io.rankmesh.MeshException if the data on the disk can't be used
   */
  public Replicas(ActorSystem<?> system, StoreSettings settings, ControlPlaneMembers members) {
    this.system = system;
    this.replyTimeout = settings.replyTimeout();
    this.members = members;
    ReplicatorSettings replication =
        ReplicatorSettings.apply(
                system.settings().config().getConfig("akka.cluster.distributed-data"))
            .withRole(MeshRoles.SYSTEM)
            .withGossipInterval(DurationConverters.toScala(settings.gossipInterval()))
            .withNotifySubscribersInterval(DurationConverters.toScala(NOTIFICATIONS));
    ReplicatorSettings durable =
        settings
            .directory()
            .map(path -> DiskStore.open(system, path, settings.warningInterval()))
            .map(
                disk ->
                    replication
                        .withDurableKeys(Set.copyOf(StoredData.names()))
                        .withDurableStoreProps(disk))
            .orElse(replication);
    this.replicator =
        system.systemActorOf(
            Replicator.behavior(durable), REPLICATOR, ProcSettings.AGENT_DISPATCHER);
  }

  ActorSystem<?> system() {
    return system;
  }

  /**
   * Completes when the replicator knows all nodes that are up. Before that, its majority may be too
   * small.
   */
  CompletionStage<Done> whenComplete() {
    return untilMajority(
        timeout ->
            ask(Replicator.GetReplicaCount::new)
                .thenCompose(count -> doneIf(members.isComplete(count.n()))));
  }

  /** Reads the merged value of a majority; empty if no value exists. */
  <T extends StoredData> CompletionStage<Optional<T>> read(StoredData.Name<T> name) {
    return untilMajority(timeout -> get(name, readFrom(members.quorum(), timeout)));
  }

  /** Reads the value that this node has. */
  <T extends StoredData> CompletionStage<Optional<T>> readHere(StoredData.Name<T> name) {
    return untilMajority(timeout -> get(name, Replicator.readLocal()));
  }

  /**
   * Applies the change to the local value immediately and only once. Completes when a majority has
   * stored the result. If {@code change} throws, the stage fails with that exception and the value
   * stays unchanged.
   *
   * <p>Akka counts this node even if its disk has failed or does not reply. So a local write checks
   * the disk, and if that fails, one more of the other nodes must store the result.
   */
  <T extends StoredData> CompletionStage<Done> write(
      StoredData.Name<T> name, T initial, UnaryOperator<T> change) {
    UnaryOperator<T> once = once(change);
    Function<Replicator.WriteConsistency, CompletionStage<Done>> write =
        consistency -> update(name, initial, once, consistency);
    return untilMajority(
        timeout -> {
          int quorum = members.quorum();
          return write
              .apply(writeTo(quorum, timeout))
              .thenCompose(
                  onOthers ->
                      write
                          .apply(Replicator.writeLocal())
                          .exceptionallyCompose(
                              notHere -> write.apply(writeTo(quorum + 1, timeout))));
        });
  }

  // Akka's majorities shrink with the cluster, even below their minimum. Its fixed numbers do not,
  // but must be at least 2.

  private static Replicator.ReadConsistency readFrom(int nodes, Duration timeout) {
    return nodes > 1
        ? new Replicator.ReadFrom(nodes, timeout)
        : new Replicator.ReadMajority(timeout);
  }

  private static Replicator.WriteConsistency writeTo(int nodes, Duration timeout) {
    return nodes > 1
        ? new Replicator.WriteTo(nodes, timeout)
        : new Replicator.WriteMajority(timeout);
  }

  /**
   * Applies the change like {@link #write}. Completes when all nodes have the result or the timeout
   * has expired.
   */
  <T extends StoredData> CompletionStage<Done> writeToAll(
      StoredData.Name<T> name, T initial, UnaryOperator<T> change) {
    return update(name, initial, change, new Replicator.WriteAll(replyTimeout))
        .handle((done, failure) -> Done.getInstance());
  }

  /** Sends the current version and all later ones to {@code subscriber}. */
  public <T extends StoredData> void subscribe(
      StoredData.Name<T> name, ActorRef<Replicator.SubscribeResponse<T>> subscriber) {
    replicator.tell(new Replicator.Subscribe<>(name, subscriber));
  }

  private <T extends StoredData> CompletionStage<Optional<T>> get(
      StoredData.Name<T> name, Replicator.ReadConsistency consistency) {
    CompletionStage<Replicator.GetResponse<T>> asked =
        ask(replyTo -> new Replicator.Get<>(name, consistency, replyTo));
    return asked.thenApply(
        response -> {
          if (response instanceof Replicator.GetSuccess<T> success) {
            return Optional.of(success.get(name));
          }
          if (response instanceof Replicator.NotFound<T>) {
            return Optional.empty();
          }
          throw new NoMajority();
        });
  }

  private <T extends StoredData> CompletionStage<Done> update(
      StoredData.Name<T> name,
      T initial,
      UnaryOperator<T> change,
      Replicator.WriteConsistency consistency) {
    CompletionStage<Replicator.UpdateResponse<T>> asked =
        ask(replyTo -> new Replicator.Update<>(name, initial, consistency, replyTo, change));
    return asked.thenCompose(
        response ->
            response instanceof Replicator.ModifyFailure<T> failure
                ? CompletableFuture.failedStage(failure.cause())
                : doneIf(response instanceof Replicator.UpdateSuccess<T>));
  }

  private static CompletionStage<Done> doneIf(boolean isDone) {
    return isDone
        ? CompletableFuture.completedStage(Done.getInstance())
        : CompletableFuture.failedStage(new NoMajority());
  }

  /** A write that is retried until a majority has it must not undo a later change. */
  private static <T> UnaryOperator<T> once(UnaryOperator<T> change) {
    AtomicBoolean changed = new AtomicBoolean();
    return value -> {
      if (changed.get()) {
        return value;
      }
      T result = change.apply(value);
      changed.set(true);
      return result;
    };
  }

  /** Too few nodes have replied. */
  private static final class NoMajority extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoMajority() {
      super("too few nodes have replied", null, false, false);
    }
  }

  /**
   * Retries the attempt until it succeeds. An attempt receives its timeout. Akka first asks only as
   * many nodes as a majority needs, and the others after a fifth of the timeout. One of the first
   * nodes may just have exited, so the first attempt is short.
   */
  private <T> CompletionStage<T> untilMajority(Function<Duration, CompletionStage<T>> attempt) {
    long startedAt = AwakeClock.nanos();
    AtomicReference<Duration> timeout =
        new AtomicReference<>(replyTimeout.dividedBy(FIRST_ATTEMPT));
    return Patterns.retry(
        () -> attempt.apply(timeout.getAndSet(replyTimeout)),
        Integer.MAX_VALUE,
        SOON,
        SOON,
        0,
        (Throwable failure) -> isTemporary(failure, AwakeClock.since(startedAt)),
        system);
  }

  /** After a timeout the replicator was too busy, or has terminated with its node. */
  private boolean isTemporary(Throwable failure, Duration waited) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof NoMajority) {
      members.missed(waited);
    }
    return (cause instanceof NoMajority || cause instanceof TimeoutException)
        && !system.getWhenTerminated().toCompletableFuture().isDone();
  }

  private <R> CompletionStage<R> ask(
      akka.japi.function.Function<ActorRef<R>, Replicator.Command> request) {
    return AskPattern.ask(replicator, request, replyTimeout.multipliedBy(4), system.scheduler());
  }
}
