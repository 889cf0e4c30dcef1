package io.rankmesh.internal.store;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.pattern.Patterns;
import io.rankmesh.internal.membership.ControlPlaneMembers;
import io.rankmesh.internal.store.Replica.Quorum;
import io.rankmesh.internal.store.StoredData.Name;
import io.rankmesh.internal.time.AwakeClock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Reads and writes the replicated data of the control plane's nodes, through the {@link Replica} of
 * this node. An operation waits for as long as it has no majority. Methods do not block.
 */
public final class Replicas {
  /** Gives the replica and its disk a thread each. */
  static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("mesh.store-dispatcher");

  private final ActorSystem<?> system;
  private final StoreSettings settings;
  private final ControlPlaneMembers members;
  private final ActorRef<Object> replica;

  /**
   * Starts the replica. If this node stores its data on the disk, the data is read first.
   *
   * @throws io.rankmesh.MeshException if the data on the disk can't be used
   */
  public Replicas(ActorSystem<?> system, StoreSettings settings, ControlPlaneMembers members) {
    this.system = system;
    this.settings = settings;
    this.members = members;
    Optional<StoreDirectory> directory =
        settings.directory().map(path -> DiskStore.open(system, path));
    this.replica =
        system.systemActorOf(
            Replica.create(system, settings, members, directory), Replica.NAME, DISPATCHER);
  }

  ActorSystem<?> system() {
    return system;
  }

  /** Completes when no former member is awaited, whose state a majority may lack. */
  CompletionStage<Done> whenComplete() {
    return whenComplete(AwakeClock.nanos());
  }

  private CompletionStage<Done> whenComplete(long startedAtNanos) {
    if (members.isComplete()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    members.missed(AwakeClock.since(startedAtNanos));
    return Patterns.after(settings.retryInterval(), system, () -> whenComplete(startedAtNanos));
  }

  /** Reads the merged value of a majority; empty if no value exists. */
  <T extends StoredData> CompletionStage<Optional<T>> read(Name<T> name) {
    return run(name, Optional.empty(), Quorum.MAJORITY);
  }

  /** Reads the value that this node has. */
  <T extends StoredData> CompletionStage<Optional<T>> readHere(Name<T> name) {
    return run(name, Optional.empty(), Quorum.NONE);
  }

  /**
   * Applies the change to the local value immediately and only once. Completes when a majority has
   * stored the result. If {@code change} throws, the stage fails with that exception and the value
   * stays unchanged.
   */
  <T extends StoredData> CompletionStage<Done> write(
      Name<T> name, T initial, UnaryOperator<T> change) {
    return write(name, initial, change, Quorum.MAJORITY);
  }

  /**
   * Applies the change like {@link #write}. Completes when all nodes have the result or the timeout
   * has expired.
   */
  <T extends StoredData> CompletionStage<Done> writeToAll(
      Name<T> name, T initial, UnaryOperator<T> change) {
    return write(name, initial, change, Quorum.ALL)
        .completeOnTimeout(
            Done.getInstance(), settings.replyTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Passes the current value and all later ones to a listener, which must not block. */
  public <T extends StoredData> void subscribe(Name<T> name, Consumer<T> listener) {
    replica.tell(
        new Replica.Subscribe(name.id(), value -> listener.accept(name.type().cast(value))));
  }

  private <T extends StoredData> CompletableFuture<Done> write(
      Name<T> name, T initial, UnaryOperator<T> change, Quorum quorum) {
    Replica.Change typed = value -> change.apply(value.map(name.type()::cast).orElse(initial));
    return run(name, Optional.of(typed), quorum).thenApply(written -> Done.getInstance());
  }

  private <T extends StoredData> CompletableFuture<Optional<T>> run(
      Name<T> name, Optional<Replica.Change> change, Quorum quorum) {
    CompletableFuture<Optional<StoredData>> result = new CompletableFuture<>();
    replica.tell(new Replica.Operation(name.id(), change, quorum, result));
    return result.thenApplyAsync(value -> value.map(name.type()::cast), system.executionContext());
  }
}
