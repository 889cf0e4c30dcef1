package io.rankmesh.compute;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.Communicator.Message;
import io.rankmesh.internal.compute.collective.Call;
import io.rankmesh.internal.compute.collective.Endpoint;
import io.rankmesh.internal.compute.collective.Group;
import io.rankmesh.internal.compute.collective.GroupCommunicator;
import io.rankmesh.internal.compute.collective.Operations;
import io.rankmesh.internal.compute.collective.Packet;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/**
 * The operations of a {@link Communicator} for the members of an actor mesh. No method blocks.
 *
 * <pre>{@code
 * AsyncCommunicator peers = AsyncCommunicator.open(context.getSystem(), spawn, "training");
 * context.pipeToSelf(peers.allReduce(gradient, Op.SUM), Reduced::new);
 * }</pre>
 *
 * <p>The collectives of a group run one after the other, in the order of the calls. So do the sends
 * to one member, and the receives with the same source and tag. A send and a receive run side by
 * side, so there is no {@code sendReceive}. Do not touch an argument until the future has
 * completed. Futures complete on a thread outside the actor, and cancelling one has no effect on
 * its operation.
 *
 * <p>If an operation fails, even for an invalid argument, all later operations on all members fail
 * with a {@link RankException}. The same happens if an operation waits for a member that has
 * terminated. Deadlocks are not detected, because an actor can always make further calls. To
 * continue with a restarted member, let all members open a communicator with a new name.
 */
public final class AsyncCommunicator implements AutoCloseable {
  private final Endpoint endpoint;
  private final Operations operations;
  private final Group group;
  private final Communicator blocking;

  private AsyncCommunicator(Endpoint endpoint, Operations operations, Group group) {
    this.endpoint = endpoint;
    this.operations = operations;
    this.group = group;
    this.blocking = new GroupCommunicator(endpoint, group, Optional.empty());
  }

  /**
   * Opens a communicator between all members of an actor's mesh. Each of them must call this, at
   * any time. It is closed when the actor terminates.
   *
   * @param name equal on all members; an actor can use a name only once
   * @throws IllegalStateException if {@code mesh.host.accept-code} does not allow code on this node
   */
  public static AsyncCommunicator open(ActorSystem<?> system, SpawnContext spawn, String name) {
    Endpoint endpoint = Endpoint.open(system, spawn, GraphCodec.of(system), name, false);
    Group group = Group.of(spawn.members(), spawn.rank());
    return new AsyncCommunicator(endpoint, new Operations(endpoint, spawn.runtime()), group);
  }

  /** See {@link Communicator#index}. */
  public int index() {
    return group.index();
  }

  /** See {@link Communicator#size}. */
  public int size() {
    return group.size();
  }

  /** See {@link Communicator#along}. */
  public AsyncCommunicator along(String dimension) {
    return new AsyncCommunicator(endpoint, operations, group.along(dimension));
  }

  /** See {@link Communicator#barrier}. */
  public CompletableFuture<Done> barrier() {
    return collective(() -> {
      blocking.barrier();
      return Done.getInstance();
    });
  }

  /** See {@link Communicator#broadcast}. */
  public <T> CompletableFuture<T> broadcast(T value, int root) {
    return collective(() -> blocking.broadcast(value, root));
  }

  /** See {@link Communicator#allReduce(Object, Op)}. */
  public <T> CompletableFuture<T> allReduce(T data, Op op) {
    return collective(() -> blocking.allReduce(data, op));
  }

  /** See {@link Communicator#allReduce(Object, BinaryOperator)}. */
  public <T> CompletableFuture<T> allReduce(T value, BinaryOperator<T> operator) {
    return collective(() -> blocking.allReduce(value, operator));
  }

  /** See {@link Communicator#reduce(Object, Op, int)}. */
  public <T> CompletableFuture<Optional<T>> reduce(T data, Op op, int root) {
    return collective(() -> blocking.reduce(data, op, root));
  }

  /** See {@link Communicator#reduce(Object, BinaryOperator, int)}. */
  public <T> CompletableFuture<Optional<T>> reduce(T value, BinaryOperator<T> operator, int root) {
    return collective(() -> blocking.reduce(value, operator, root));
  }

  /** See {@link Communicator#reduceScatter(Object, Op)}. */
  public <A> CompletableFuture<A> reduceScatter(A array, Op op) {
    return collective(() -> blocking.reduceScatter(array, op));
  }

  /** See {@link Communicator#reduceScatter(Object, int[], Op)}. */
  public <A> CompletableFuture<A> reduceScatter(A array, int[] counts, Op op) {
    return collective(() -> blocking.reduceScatter(array, counts, op));
  }

  /** See {@link Communicator#reduceScatter(List, BinaryOperator)}. */
  public <T> CompletableFuture<T> reduceScatter(List<T> values, BinaryOperator<T> operator) {
    return collective(() -> blocking.reduceScatter(values, operator));
  }

  /** See {@link Communicator#gather}. */
  public <T> CompletableFuture<List<T>> gather(T value, int root) {
    return collective(() -> blocking.gather(value, root));
  }

  /** See {@link Communicator#allGather}. */
  public <T> CompletableFuture<List<T>> allGather(T value) {
    return collective(() -> blocking.allGather(value));
  }

  /** See {@link Communicator#scatter}. */
  public <T> CompletableFuture<T> scatter(List<T> values, int root) {
    return collective(() -> blocking.scatter(values, root));
  }

  /** See {@link Communicator#allToAll}. */
  public <T> CompletableFuture<List<T>> allToAll(List<T> values) {
    return collective(() -> blocking.allToAll(values));
  }

  /** See {@link Communicator#send(Object, int, int)}. */
  public CompletableFuture<Done> send(Object value, int destination, int tag) {
    return submit(
        "send to " + destination,
        () -> {
          blocking.send(value, destination, tag);
          return Done.getInstance();
        });
  }

  /** See {@link Communicator#receive(Class, int, int)}. */
  public <T> CompletableFuture<T> receive(Class<T> type, int source, int tag) {
    return submit(
        "receive from " + source + " with tag " + tag, () -> blocking.receive(type, source, tag));
  }

  /** See {@link Communicator#receiveAny}. */
  public <T> CompletableFuture<Message<T>> receiveAny(Class<T> type, int tag) {
    return submit("receive with tag " + tag, () -> blocking.receiveAny(type, tag));
  }

  /** Fails the operations in progress, including those of subgroups, and releases the memory. */
  @Override
  public void close() {
    endpoint.close();
  }

  private <T> CompletableFuture<T> collective(Supplier<T> operation) {
    return submit("a collective", operation);
  }

  private <T> CompletableFuture<T> submit(String sequence, Supplier<T> operation) {
    return operations.submit(new Call(group, sequence, Packet.COLLECTIVE), operation);
  }
}
