package io.rankmesh.compute;

import io.rankmesh.topology.Point;
import io.rankmesh.topology.Shape;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * Collectives and point-to-point messages between a group of ranks, with the names and semantics of
 * MPI. Members are identified by their index, from 0 to {@link #size} - 1. Calls block, and only
 * the thread that runs the rank's function may make them. Actors use {@link AsyncCommunicator}.
 *
 * <p><b>Data</b> is a primitive array or any record or serializable value, but not null. Reductions
 * with an {@link Op} and broadcasts change primitive arrays in place. All other results are copies,
 * and arguments may be changed as soon as a call returns. {@link Blocks} converts between an array
 * and a list of blocks.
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
public interface Communicator {
  /** Returns the index of this member: {@code MPI_Comm_rank}. */
  int index();

  /** Returns the number of members: {@code MPI_Comm_size}. */
  int size();

  /** Returns the dimensions of the group. Indices are in row-major order. */
  Shape shape();

  /** Returns the coordinates of this member in the {@link #shape}. */
  Point point();

  /**
   * Returns the subgroup of the members that differ from this one only in the given dimension:
   * {@code MPI_Cart_sub}. A member's index in it is its coordinate in that dimension. In the shape
   * {@code row=2,column=3}, {@code along("column")} is the three members of this member's row. Does
   * not communicate; repeated calls return the same subgroup.
   *
   * @throws IllegalArgumentException if the shape has no such dimension
   */
  Communicator along(String dimension);

  /** Returns when all members have called it: {@code MPI_Barrier}. */
  void barrier();

  /**
   * Sends the root's value to all members: {@code MPI_Bcast}.
   *
   * @param value on the other members, a primitive array to fill, which must match the root's. Null
   *     and other values are ignored.
   * @return the root's value
   */
  <T> T broadcast(T value, int root);

  /**
   * Combines the data of all members on all of them: {@code MPI_Allreduce}.
   *
   * @param data a primitive array or a matrix such as {@code double[][]}, which is reduced in
   *     place, or a single number or boolean
   * @return the array, or the combined number or boolean
   */
  <T> T allReduce(T data, Op op);

  /**
   * Combines the values of all members in the order of their indices, on all of them: {@code
   * MPI_Allreduce} with a user-defined operation.
   *
   * @param operator associative; need not be commutative or serializable. It gets copies, which it
   *     may change.
   */
  <T> T allReduce(T value, BinaryOperator<T> operator);

  /**
   * Combines the data of all members on the root: {@code MPI_Reduce}.
   *
   * @param data as for {@link #allReduce(Object, Op)}; only the root's array changes
   * @return the result on the root, and empty on the other members
   */
  <T> Optional<T> reduce(T data, Op op, int root);

  /**
   * Combines the values of all members on the root, like {@link #allReduce(Object,
   * BinaryOperator)}.
   *
   * @return the result on the root, and empty on the other members
   */
  <T> Optional<T> reduce(T value, BinaryOperator<T> operator, int root);

  /**
   * Combines the arrays of all members, and gives each member one block of the result: {@code
   * MPI_Reduce_scatter_block}. The blocks are those of {@link Blocks#split(Object, int)}.
   *
   * @param array a primitive array, which does not change
   */
  <A> A reduceScatter(A array, Op op);

  /**
   * Combines the arrays of all members, and gives member i a block of {@code counts[i]} elements of
   * the result: {@code MPI_Reduce_scatter}.
   *
   * @param array a primitive array, which does not change
   * @param counts one for each member; they add up to the length of the array
   */
  <A> A reduceScatter(A array, int[] counts, Op op);

  /**
   * Combines the i-th values of all members on member i, in the order of their indices.
   *
   * @param values one for each member
   */
  <T> T reduceScatter(List<T> values, BinaryOperator<T> operator);

  /**
   * Collects one value of each member on the root: {@code MPI_Gather} and {@code MPI_Gatherv}.
   *
   * @return the values by index on the root, and an empty list on the other members
   */
  <T> List<T> gather(T value, int root);

  /**
   * Collects one value of each member on all of them: {@code MPI_Allgather} and {@code
   * MPI_Allgatherv}.
   *
   * @return the values by index
   */
  <T> List<T> allGather(T value);

  /**
   * Gives member i the root's i-th value: {@code MPI_Scatter} and {@code MPI_Scatterv}.
   *
   * @param values on the root, one for each member; ignored on the others
   */
  <T> T scatter(List<T> values, int root);

  /**
   * Sends the i-th value to member i: {@code MPI_Alltoall} and {@code MPI_Alltoallv}.
   *
   * @param values one for each member
   * @return the value from each member, by index
   */
  <T> List<T> allToAll(List<T> values);

  /** Sends a value with the tag 0: {@link #send(Object, int, int)}. */
  void send(Object value, int destination);

  /**
   * Sends a copy of a value to one member: {@code MPI_Send}. Does not wait for the matching
   * receive, unless that member has no room for the message. A job's ranks in a JVM use up to a
   * quarter of its heap for messages that they have not received yet. If all ranks send before they
   * receive, use {@link #sendReceive}.
   *
   * @param tag not negative. Messages with the same sender, destination and tag arrive in order.
   */
  void send(Object value, int destination, int tag);

  /** Receives a value with the tag 0: {@link #receive(Class, int, int)}. */
  <T> T receive(Class<T> type, int source);

  /**
   * Returns the next value that a member has sent with this tag: {@code MPI_Recv}.
   *
   * @param type such as {@code double[].class}; a value of another type is a mismatch
   */
  <T> T receive(Class<T> type, int source, int tag);

  /** Exchanges values with the tag 0: {@link #sendReceive(Object, int, Class, int, int)}. */
  <T> T sendReceive(Object value, int destination, Class<T> type, int source);

  /**
   * Sends a value to one member, and receives one from the same or another member: {@code
   * MPI_Sendrecv}. The receive is open while the send waits, so a shift around a ring or an
   * exchange with a neighbour can't deadlock, whatever its size. It also matches a plain {@code
   * send} or {@code receive}, such as at the end of a chain of ranks.
   *
   * @param tag of both messages
   */
  <T> T sendReceive(Object value, int destination, Class<T> type, int source, int tag);

  /**
   * Returns the value with this tag that has arrived first, from any member: {@code MPI_Recv} with
   * {@code MPI_ANY_SOURCE}. Fails if all other members have returned, but does not detect a
   * deadlock.
   */
  <T> Message<T> receiveAny(Class<T> type, int tag);

  /**
   * A value that was received from any rank.
   *
   * @param source index of the sender in the communicator
   */
  record Message<T>(int source, T value) {}
}
