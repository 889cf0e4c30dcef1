package io.rankmesh.compute;

import static java.util.Objects.requireNonNull;

import io.rankmesh.compute.Packet.Content;
import io.rankmesh.topology.Point;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Collectives and point-to-point messages between a group of ranks, with the names and semantics of
 * MPI. Members are identified by their index, from 0 to {@link #size} - 1. Calls block, and only
 * the thread that runs the rank's function may make them. Actors use {@link AsyncCommunicator}.
 *
 * <p><b>Data</b> is a primitive array or any other value that the mesh can serialize, but not null.
 * Reductions with an {@link Op} and broadcasts change primitive arrays in place. All other results
 * are copies, and arguments may be changed as soon as a call returns. {@link Blocks} converts
 * between an array and a list of blocks.
 *
 * <p><b>Collectives</b> must be called by all members in the same order, with the same root,
 * operation and primitive type. The arrays of a broadcast or of a reduction with an {@link Op} must
 * also have the same length; those of the other collectives may differ. No member returns from a
 * collective before all have entered it. Results depend only on the input and the size of the
 * group, and are the same on all members, bit for bit.
 *
 * <p><b>Errors.</b> A call throws {@link RankException} if a rank has thrown an exception or is
 * lost, if the calls of two members do not match, or if it waits for a member that has returned or
 * is in a deadlock. All later calls then throw too, and an array that was being changed is left
 * with undefined content. There is no timeout. Invalid arguments, including values that can't be
 * serialized, throw IllegalArgumentException.
 *
 * <p><b>Algorithms.</b> Data of up to 112 KiB is combined by recursive doubling, in log p steps for
 * p members. Larger arrays are reduced and broadcast around a ring, in which each member sends less
 * than twice the array. See Thakur, Rabenseifner and Gropp, "Optimization of Collective
 * Communication Operations in MPICH" (2005).
 */
public sealed class Communicator permits RankContext {
  private final Endpoint endpoint;
  private final Group group;
  private final Optional<Thread> owner;

  /**
   * Creates a communicator.
   *
   * @param owner the only thread that may use it, if any
   */
  Communicator(Endpoint endpoint, Group group, Optional<Thread> owner) {
    this.endpoint = endpoint;
    this.group = group;
    this.owner = owner;
  }

  /** Returns the index of this member: {@code MPI_Comm_rank}. */
  public int index() {
    return group.index();
  }

  /** Returns the number of members: {@code MPI_Comm_size}. */
  public int size() {
    return group.size();
  }

  /** Returns the dimensions of the group. Indices are in row-major order. */
  public Shape shape() {
    return group.members().shape();
  }

  /** Returns the coordinates of this member in the {@link #shape}. */
  public Point point() {
    return group.point();
  }

  /**
   * Returns the subgroup of the members that differ from this one only in the given dimension:
   * {@code MPI_Cart_sub}. A member's index in it is its coordinate in that dimension. In the shape
   * {@code row=2,column=3}, {@code along("column")} is the three members of the own row. Does not
   * communicate; repeated calls return the same subgroup.
   *
   * @throws IllegalArgumentException if the shape has no such dimension
   */
  public Communicator along(String dimension) {
    return new Communicator(endpoint, group.along(dimension), owner);
  }

  /** Returns when all members have called it: {@code MPI_Barrier}. */
  public void barrier() {
    synchronize("barrier()");
  }

  /** A barrier that appears as the given call in errors and stacks. */
  void synchronize(String call) {
    collective(
        call,
        collective -> {
          collective.barrier();
          return this;
        });
  }

  /**
   * Sends the root's value to all members: {@code MPI_Bcast}.
   *
   * @param value on the other members, a primitive array to fill, which must match the root's. Null
   *     and other values are ignored.
   * @return the root's value
   */
  public <T> T broadcast(T value, int root) {
    String call = "broadcast(root " + member("root", root) + ")";
    if (index() != root) {
      return collective(call, collective -> collective.broadcastFrom(root, value));
    }
    Encoded encoded = Encoded.of(value, endpoint.codec());
    return collective(
        call,
        collective -> {
          collective.broadcastFromHere(encoded);
          return value;
        });
  }

  /**
   * Combines the data of all members on all of them: {@code MPI_Allreduce}.
   *
   * @param data a primitive array, which is reduced in place, or a single number or boolean
   * @return the array, or the combined number or boolean
   */
  public <T> T allReduce(T data, Op op) {
    Operand operand = Operand.of(data, op);
    return collective(
        "allReduce(" + operand + ", " + op + ")",
        collective -> {
          collective.allReduce(operand.type(), operand.array(), op);
          return operand.result();
        });
  }

  /**
   * Combines the values of all members in the order of their indices, on all of them: {@code
   * MPI_Allreduce} with a user-defined operation.
   *
   * @param operator associative; need not be commutative or serializable. It gets copies, which it
   *     may change.
   */
  @SuppressWarnings("unchecked") // all members pass a T
  public <T> T allReduce(T value, BinaryOperator<T> operator) {
    Body body = body(value);
    return collective(
        "allReduce(" + typeOf(value) + ", operator)",
        collective -> collective.allReduce(body, (BinaryOperator<Object>) operator));
  }

  /**
   * Combines the data of all members on the root: {@code MPI_Reduce}.
   *
   * @param data as for {@link #allReduce(Object, Op)}; only the root's array changes
   * @return the result on the root, and empty on the other members
   */
  public <T> Optional<T> reduce(T data, Op op, int root) {
    Operand operand = index() == root ? Operand.of(data, op) : Operand.of(data, op).copy();
    return collective(
        "reduce(" + operand + ", " + op + ", root " + member("root", root) + ")",
        collective -> {
          collective.reduce(operand.type(), operand.array(), op, root);
          return Optional.of(operand.result()).filter(result -> index() == root);
        });
  }

  /**
   * Combines the values of all members on the root, like {@link #allReduce(Object,
   * BinaryOperator)}.
   *
   * @return the result on the root, and empty on the other members
   */
  @SuppressWarnings("unchecked") // all members pass a T
  public <T> Optional<T> reduce(T value, BinaryOperator<T> operator, int root) {
    Body body = body(value);
    return collective(
        "reduce(" + typeOf(value) + ", operator, root " + member("root", root) + ")",
        collective ->
            Optional.of(collective.allReduce(body, (BinaryOperator<Object>) operator))
                .filter(result -> index() == root));
  }

  /**
   * Combines the arrays of all members, and gives each member one block of the result: {@code
   * MPI_Reduce_scatter_block}. The blocks are those of {@link Blocks#split(Object, int)}.
   *
   * @param array a primitive array, which does not change
   */
  public <A> A reduceScatter(A array, Op op) {
    return reduceScatter(array, Blocks.counts(Operand.ofArray(array, op).length(), size()), op);
  }

  /**
   * Combines the arrays of all members, and gives member i a block of {@code counts[i]} elements of
   * the result: {@code MPI_Reduce_scatter}.
   *
   * @param array a primitive array, which does not change
   * @param counts one for each member; they add up to the length of the array
   */
  public <A> A reduceScatter(A array, int[] counts, Op op) {
    requireOneForEach("counts", counts.length);
    Operand operand = Operand.ofArray(array, op).copy();
    int[] bounds = Blocks.bounds(operand.length(), counts);
    return collective(
        "reduceScatter(" + operand + ", counts " + Arrays.toString(counts) + ", " + op + ")",
        collective -> {
          collective.reduceScatter(operand.type(), operand.array(), bounds, op);
          return Blocks.copy(operand.array(), bounds[index()], bounds[index() + 1]);
        });
  }

  /**
   * Combines the i-th values of all members on member i, in the order of their indices.
   *
   * @param values one for each member
   */
  public <T> T reduceScatter(List<T> values, BinaryOperator<T> operator) {
    return exchangeValues("reduceScatter(%s, operator)", values).stream()
        .reduce(operator)
        .orElseThrow();
  }

  /**
   * Collects one value of each member on the root: {@code MPI_Gather} and {@code MPI_Gatherv}.
   *
   * @return the values by index on the root, and an empty list on the other members
   */
  public <T> List<T> gather(T value, int root) {
    Body body = body(value);
    return collective(
        "gather(" + typeOf(value) + ", root " + member("root", root) + ")",
        collective -> collective.gather(body, root));
  }

  /**
   * Collects one value of each member on all of them: {@code MPI_Allgather} and {@code
   * MPI_Allgatherv}.
   *
   * @return the values by index
   */
  public <T> List<T> allGather(T value) {
    Body body = body(value);
    return collective("allGather(" + typeOf(value) + ")", collective -> collective.allGather(body));
  }

  /**
   * Gives member i the root's i-th value: {@code MPI_Scatter} and {@code MPI_Scatterv}.
   *
   * @param values on the root, one for each member; ignored on the others
   */
  public <T> T scatter(List<T> values, int root) {
    List<Body> bodies = index() == member("root", root) ? bodies(values) : List.of();
    return collective("scatter(root " + root + ")", collective -> collective.scatter(bodies, root));
  }

  /**
   * Sends the i-th value to member i: {@code MPI_Alltoall} and {@code MPI_Alltoallv}.
   *
   * @param values one for each member
   * @return the value from each member, by index
   */
  public <T> List<T> allToAll(List<T> values) {
    return exchangeValues("allToAll(%s)", values);
  }

  private <T> List<T> exchangeValues(String call, List<T> values) {
    List<Body> bodies = bodies(values);
    List<String> types = values.stream().map(Communicator::typeOf).distinct().sorted().toList();
    return collective(
        call.formatted(String.join(" and ", types)), collective -> collective.allToAll(bodies));
  }

  /** Sends a value with the tag 0: {@link #send(Object, int, int)}. */
  public void send(Object value, int destination) {
    send(value, destination, 0);
  }

  /**
   * Sends a copy of a value to one member: {@code MPI_Send}. Does not wait for the matching
   * receive, unless that member has yet to receive 64 MiB from this one.
   *
   * @param tag not negative. Messages with the same sender, destination and tag arrive in order.
   */
  public void send(Object value, int destination, int tag) {
    String text = "send(destination " + member("destination", destination) + ", tag " + tag + ")";
    endpoint.send(pointToPoint(text, tag), destination, false, body(value));
  }

  /** Receives a value with the tag 0: {@link #receive(Class, int, int)}. */
  public <T> T receive(Class<T> type, int source) {
    return receive(type, source, 0);
  }

  /**
   * Returns the next value that a member has sent with this tag: {@code MPI_Recv}.
   *
   * @param type such as {@code double[].class}; a value of another type is a mismatch
   */
  public <T> T receive(Class<T> type, int source, int tag) {
    String from = ", source " + member("source", source);
    Call call = pointToPoint("receive(" + type.getTypeName() + from + ", tag " + tag + ")", tag);
    return read(call, endpoint.receive(call, source), type);
  }

  /**
   * Returns the value with this tag that has arrived first, from any member: {@code MPI_Recv} with
   * {@code MPI_ANY_SOURCE}. Fails if all other members have returned, but does not detect a
   * deadlock.
   */
  public <T> Message<T> receiveAny(Class<T> type, int tag) {
    Call call = pointToPoint("receiveAny(" + type.getTypeName() + ", tag " + tag + ")", tag);
    Content content = endpoint.receiveAny(call);
    int source = group.members().rankOf(content.stream().source());
    return new Message<>(source, read(call, content, type));
  }

  @SuppressWarnings("unchecked") // long.class is a Class<Long>
  private <T> T read(Call call, Content content, Class<T> type) {
    Object value = Encoded.read(content.body(), endpoint.codec());
    if (!MethodType.methodType(type).wrap().returnType().isInstance(value)) {
      ProcId source = endpoint.proc().world().proc(content.stream().source());
      throw endpoint.fail(
          call,
          Fault.of(
              source,
              "called send(%s, destination %s, tag %s), but %s called %s"
                  .formatted(
                      value.getClass().getTypeName(), index(), call.tag(), endpoint.proc(), call)));
    }
    return (T) value;
  }

  private Call pointToPoint(String text, int tag) {
    requireOwner();
    if (tag < 0) {
      throw new IllegalArgumentException("a tag must be >= 0, was " + tag);
    }
    return new Call(group, text, tag);
  }

  /** A collective that ends halfway, for whatever reason, would leave the others waiting. */
  @SuppressWarnings("unchecked") // all members pass the same type
  private <T> T collective(String text, Function<Collective, Object> algorithm) {
    requireOwner();
    Collective collective = new Collective(endpoint, new Call(group, text, Packet.COLLECTIVE));
    try {
      return (T) algorithm.apply(collective);
    } catch (RuntimeException | Error e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      throw e;
    }
  }

  private void requireOwner() {
    if (owner.isPresent() && owner.get() != Thread.currentThread()) {
      throw new IllegalStateException(
          "%s: only the thread that runs the function may communicate, not %s"
              .formatted(endpoint.proc(), Thread.currentThread().getName()));
    }
  }

  /**
   * Other values may have different classes on different members, such as the variants of a type.
   */
  private static String typeOf(Object value) {
    requireNonNull(value, "null can't be sent; use Optional.empty()");
    boolean isExact =
        value instanceof String
            || Primitive.ofArray(value).isPresent()
            || Primitive.ofBox(value).isPresent();
    return isExact ? value.getClass().getSimpleName() : "value";
  }

  private Body body(Object value) {
    return Encoded.of(value, endpoint.codec()).body();
  }

  private List<Body> bodies(List<?> values) {
    requireOneForEach("values", values.size());
    return values.stream().map(this::body).toList();
  }

  private void requireOneForEach(String what, int count) {
    if (count != size()) {
      throw new IllegalArgumentException(
          "needs %s %s, one for each member, but got %s".formatted(size(), what, count));
    }
  }

  private int member(String role, int index) {
    if (index < 0 || index >= size()) {
      throw new IllegalArgumentException(
          "the %s must be in 0..%s, was %s".formatted(role, size() - 1, index));
    }
    return index;
  }

  @Override
  public String toString() {
    return "member %s of %s%s on %s".formatted(index(), size(), group.qualifier(), endpoint.proc());
  }
}
