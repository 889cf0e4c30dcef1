package io.rankmesh.internal.compute.collective;

import io.rankmesh.compute.Blocks;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.compute.collective.Packet.Content;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.Elements;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Runs one collective operation, such as {@code allReduce}, on one rank. The algorithms are those
 * of Thakur, Rabenseifner and Gropp, "Optimization of Collective Communication Operations in MPICH"
 * (2005).
 *
 * <p>Every collective starts with the same {@link #exchange}, which compares the calls of all ranks
 * and carries small data. Large data follows in a {@link Ring}, or directly. So ranks that make
 * different calls detect the mismatch, and none of them completes its call.
 */
public final class Collective {
  /**
   * The most bytes that a collective sends within its initial {@link #exchange}. It sends larger
   * data afterwards.
   */
  public static final int SMALL_BYTES = 112 << 10;

  /**
   * The most ranks that swap partial results pairwise (recursive doubling) in {@link #exchange}; a
   * power of two. Further ranks contribute through one of these.
   */
  private static final int MAX_DOUBLING = 16;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final Endpoint endpoint;
  private final Call call;
  private final Group group;
  private final long number;

  /**
   * How {@link #exchange} writes, reads and combines partial results. The left operand of {@code
   * combine} comes from the lower ranks.
   */
  private record Fold<S>(
      Function<S, Body> write, Function<Content, S> read, BinaryOperator<S> combine) {}

  Collective(Endpoint endpoint, Call call) {
    this.endpoint = endpoint;
    this.call = call;
    this.group = call.group();
    this.number = endpoint.enter(call);
  }

  /**
   * Combines the values of all ranks by recursive doubling. If the size is not a power of two, the
   * first ranks form pairs, and the odd one of each acts for both. A large group is divided into
   * {@link #MAX_DOUBLING} blocks, and only the first rank of each takes part in the doubling. That
   * rank collects the values of its block in a binomial tree, and sends the result back down, so
   * the number of messages grows linearly.
   */
  private <S> S exchange(S own, Fold<S> fold) {
    int index = group.index();
    int doubling = Integer.highestOneBit(group.size());
    int pairs = group.size() - doubling;
    boolean isPaired = index < 2 * pairs;
    if (isPaired && index % 2 == 0) {
      endpoint.send(call, index + 1, true, fold.write().apply(own));
      return fold.read().apply(receiveChecked(index + 1));
    }
    S result = own;
    if (isPaired) {
      result = fold.combine().apply(fold.read().apply(receiveChecked(index - 1)), own);
    }
    int position = isPaired ? index / 2 : index - pairs;
    IntUnaryOperator indexAt = other -> other < pairs ? 2 * other + 1 : other + pairs;
    int block = Math.max(1, doubling / MAX_DOUBLING);
    int subtree = Integer.lowestOneBit(position | block);
    for (int distance = 1; distance < subtree; distance *= 2) {
      int child = indexAt.applyAsInt(position + distance);
      result = fold.combine().apply(result, fold.read().apply(receiveChecked(child)));
    }
    for (int distance = subtree; distance < doubling; distance *= 2) {
      int partner = indexAt.applyAsInt(position ^ distance);
      endpoint.send(call, partner, true, fold.write().apply(result));
      S theirs = fold.read().apply(receiveChecked(partner));
      if (subtree < block) { // the partner is its parent, which replies with the final result
        result = theirs;
        break;
      }
      result =
          partner < index
              ? fold.combine().apply(theirs, result)
              : fold.combine().apply(result, theirs);
    }
    for (int distance = subtree / 2; distance > 0; distance /= 2) {
      endpoint.send(
          call, indexAt.applyAsInt(position + distance), true, fold.write().apply(result));
    }
    if (isPaired) {
      endpoint.send(call, index - 1, true, fold.write().apply(result));
    }
    return result;
  }

  private Content receiveChecked(int index) {
    Content content = endpoint.receive(call, index);
    if (!content.call().equals(call.text())) {
      throw mismatch(index, content.call(), group.index(), call.text());
    }
    return content;
  }

  /**
   * Fails this rank's {@link Endpoint} because two ranks have called different collectives. The
   * returned exception blames {@code first}.
   */
  private RankException mismatch(int first, String firstCall, int second, String secondCall) {
    WorldId world = endpoint.proc().world();
    ProcId other = world.proc(group.rank(second));
    return endpoint.fail(
        call,
        Fault.of(
            world.proc(group.rank(first)),
            "called %s, but %s called %s, as collective %s%s. All ranks must make the same calls in the same order"
                .formatted(firstCall, other, secondCall, number, group.qualifier())));
  }

  void barrier() {
    firstOf(NOTHING);
  }

  /**
   * Exchanges buffers with all ranks, and returns that of the lowest rank whose buffer is not
   * empty.
   */
  private ByteBuffer firstOf(ByteBuffer own) {
    return exchange(
        own,
        new Fold<>(Body::of, Content::body, (left, right) -> left.hasRemaining() ? left : right));
  }

  /**
   * Broadcasts a value from this rank. Large data is scattered and then gathered in a ring (van de
   * Geijn's algorithm).
   */
  void broadcastFromHere(Encoded value) {
    boolean isSmall = value.elements().size() <= SMALL_BYTES;
    firstOf((isSmall ? value.body() : value.header()).toBuffer());
    if (!isSmall) {
      ring(value.type(), value.array()).broadcast(group.index());
    }
  }

  /**
   * Receives the value that rank {@code root} broadcasts.
   *
   * @param own receives the elements if it is a primitive array, and is otherwise ignored
   */
  Object broadcastFrom(int root, Object own) {
    ByteBuffer in = firstOf(NOTHING).duplicate();
    Encoded.Header header = Encoded.Header.read(in);
    boolean fills = own != null && Primitive.ofArray(own).isPresent();
    if (fills && !describe(own).equals(header.toString())) {
      String text = "broadcast(%s, root " + root + ")";
      throw mismatch(group.index(), text.formatted(describe(own)), root, text.formatted(header));
    }
    Encoded value = fills ? new Encoded(header.type(), own, false) : header.allocate();
    if (value.elements().size() <= SMALL_BYTES) {
      value.type().unpack(in, value.array(), 0, value.length());
    } else {
      ring(value.type(), value.array()).broadcast(root);
    }
    return value.value(endpoint.codec());
  }

  /** Returns the element type and length of an array, such as {@code float[1000]}. */
  static String describe(Object array) {
    return array.getClass().getComponentType() + "[" + Array.getLength(array) + "]";
  }

  /** Reduces an array in place on all ranks. */
  void allReduce(Primitive type, Object array, Op op) {
    int[] bounds = evenBounds(array);
    if (!reduceInPlace(type, array, bounds, op)) {
      new Ring(endpoint, call, type, array, bounds).allGather();
    }
  }

  /**
   * Reduces the arrays of all ranks into the array of rank {@code root}. The other ranks' arrays
   * may be overwritten with partial results.
   */
  void reduce(Primitive type, Object array, Op op, int root) {
    int[] bounds = evenBounds(array);
    if (!reduceInPlace(type, array, bounds, op)) {
      new Ring(endpoint, call, type, array, bounds).gather(root);
    }
  }

  /**
   * Reduces the arrays of all ranks in place, so that each rank has the result for its own range in
   * {@code bounds}. Returns true if the array is small, in which case each rank has the whole
   * result.
   */
  private boolean reduceInPlace(Primitive type, Object array, int[] bounds, Op op) {
    if (isSmall(type, array)) {
      System.arraycopy(reduceSmall(type, array, op), 0, array, 0, Array.getLength(array));
      return true;
    }
    barrier();
    new Ring(endpoint, call, type, array, bounds).reduceScatter(op, array, bounds[group.index()]);
    return false;
  }

  /** Returns this rank's range of the reduced arrays of all ranks, which do not change. */
  Object reduceScatter(Primitive type, Object array, int[] bounds, Op op) {
    int from = bounds[group.index()];
    int to = bounds[group.index() + 1];
    if (isSmall(type, array)) {
      return Ranges.copy(reduceSmall(type, array, op), from, to);
    }
    Object block = type.newArray(to - from);
    barrier();
    new Ring(endpoint, call, type, array, bounds).reduceScatter(op, block, 0);
    return block;
  }

  private static boolean isSmall(Primitive type, Object array) {
    return (long) Array.getLength(array) * type.bytes() <= SMALL_BYTES;
  }

  /** Returns the reduced arrays of all ranks, in an array that must not be changed. */
  private Object reduceSmall(Primitive type, Object array, Op op) {
    int length = Array.getLength(array);
    // Work on copies. Ranks in this JVM get each partial result by reference, so it must never
    // change.
    Fold<Object> fold =
        new Fold<>(
            partial -> Body.of(new Elements(type, partial, false)),
            content -> content.elements().orElseThrow().array(),
            (left, right) -> {
              Object partial = Ranges.copy(left, 0, length);
              type.combine(op, partial, right, length);
              return partial;
            });
    return exchange(Ranges.copy(array, 0, length), fold);
  }

  private Ring ring(Primitive type, Object array) {
    return new Ring(endpoint, call, type, array, evenBounds(array));
  }

  private int[] evenBounds(Object array) {
    int[] bounds = new int[group.size() + 1];
    for (int block = 1; block < bounds.length; block++) {
      bounds[block] = Blocks.start(Array.getLength(array), group.size(), block);
    }
    return bounds;
  }

  /**
   * Reduces values of any type, in rank order. The operator gets only deserialized copies, so that
   * all ranks compute the same result even if serialization changes a value.
   */
  Object allReduce(Body own, BinaryOperator<Object> operator) {
    BinaryOperator<ByteBuffer> combine =
        (left, right) ->
            Encoded.of(operator.apply(read(left), read(right)), endpoint.codec()).body().toBuffer();
    return read(exchange(own.toBuffer(), new Fold<>(Body::of, Content::body, combine)));
  }

  /**
   * Collects the value of each rank on all ranks. Small values travel in the initial {@link
   * #exchange}, and large ones from rank to rank in a ring.
   */
  List<Object> allGather(Body own) {
    List<ByteBuffer> values = gatherSmall(own);
    boolean[] isLarge = new boolean[group.size()];
    for (int index = 0; index < isLarge.length; index++) {
      isLarge[index] = !values.get(index).hasRemaining();
    }
    if (isLarge[group.index()]) {
      values.set(group.index(), own.toBuffer());
    }
    for (int step = 0; step < group.size() - 1; step++) {
      int outgoing = group.shifted(-step);
      int incoming = group.shifted(-step - 1);
      if (isLarge[outgoing]) {
        send(group.shifted(1), Body.of(values.get(outgoing)));
      }
      if (isLarge[incoming]) {
        values.set(incoming, receive(group.shifted(-1)));
      }
    }
    return readAll(values);
  }

  /**
   * Collects the value of each rank on the root. Small values travel in the initial {@link
   * #exchange}, and large ones go directly to the root.
   */
  List<Object> gather(Body own, int root) {
    List<ByteBuffer> values = gatherSmall(own);
    if (group.index() != root) {
      if (!values.get(group.index()).hasRemaining()) {
        send(root, own);
      }
      return List.of();
    }
    for (int index = 0; index < group.size(); index++) {
      if (!values.get(index).hasRemaining()) {
        values.set(index, index == root ? own.toBuffer() : receive(index));
      }
    }
    return readAll(values);
  }

  /**
   * Collects the small values of all ranks, by index. A value above its rank's share of {@link
   * #SMALL_BYTES} is left out, and has an empty buffer.
   */
  private List<ByteBuffer> gatherSmall(Body own) {
    ByteBuffer small = own.size() <= SMALL_BYTES / group.size() ? own.toBuffer() : NOTHING;
    Fold<List<ByteBuffer>> fold =
        new Fold<>(
            Collective::join,
            Collective::separate,
            (left, right) -> Stream.concat(left.stream(), right.stream()).toList());
    return new ArrayList<>(exchange(List.of(small), fold));
  }

  private static Body join(List<ByteBuffer> parts) {
    return new Body(
        parts.stream().mapToLong(part -> Integer.BYTES + part.remaining()).sum(),
        out -> parts.forEach(part -> out.putInt(part.remaining()).put(part.duplicate())));
  }

  private static List<ByteBuffer> separate(Content content) {
    ByteBuffer in = content.body();
    List<ByteBuffer> parts = new ArrayList<>();
    while (in.hasRemaining()) {
      int length = in.getInt();
      parts.add(in.slice(in.position(), length));
      in.position(in.position() + length);
    }
    return parts;
  }

  /**
   * Returns this rank's element of the root's {@code values}. The other ranks pass an empty list.
   */
  Object scatter(List<Body> values, int root) {
    barrier();
    if (group.index() != root) {
      return read(receive(root));
    }
    for (int other : group.others()) {
      send(other, values.get(other));
    }
    return read(values.get(root).toBuffer());
  }

  /**
   * Sends the i-th value to rank i of the group, and returns the values received. Small values are
   * sent all at once, and large ones in a pairwise exchange.
   */
  List<Object> allToAll(List<Body> values) {
    barrier();
    int size = group.size();
    int ahead = values.stream().mapToLong(Body::size).sum() <= SMALL_BYTES ? size - 1 : 0;
    Object[] received = new Object[size];
    for (int step = 1; step < size + ahead; step++) {
      if (step < size) {
        send(group.shifted(step), values.get(group.shifted(step)));
      }
      if (step > ahead) {
        int source = group.shifted(ahead - step);
        received[source] = read(receive(source));
      }
    }
    received[group.index()] = read(values.get(group.index()).toBuffer());
    return List.of(received);
  }

  private void send(int index, Body body) {
    endpoint.send(call, index, false, body);
  }

  private ByteBuffer receive(int index) {
    return endpoint.receive(call, index).body();
  }

  private Object read(ByteBuffer body) {
    return Encoded.read(body, endpoint.codec());
  }

  /** Decodes the buffers, and drops each from {@code bodies} once it is read to save memory. */
  private List<Object> readAll(List<ByteBuffer> bodies) {
    Object[] values = new Object[bodies.size()];
    for (int index = 0; index < values.length; index++) {
      values[index] = read(bodies.set(index, NOTHING));
    }
    return List.of(values);
  }
}
