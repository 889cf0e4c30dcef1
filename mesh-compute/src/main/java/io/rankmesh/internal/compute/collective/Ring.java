package io.rankmesh.internal.compute.collective;

import io.rankmesh.compute.Op;
import io.rankmesh.internal.compute.graph.Primitive;
import java.nio.ByteBuffer;

/**
 * The algorithms for a large array, which is divided into one block for each rank. A reduce-scatter
 * and an all-gather around the ring form a bandwidth-optimal all-reduce, in which each rank sends
 * less than twice the array (Patarasuk and Yuan, "Bandwidth Optimal All-reduce Algorithms for
 * Clusters of Workstations", 2009).
 *
 * <p>Blocks are pipelined in segments, so that sending overlaps with combining. Segments that
 * arrive early wait in the mailbox, and take less memory than the array.
 */
final class Ring {
  /** Number of segments that a rank sends before it receives the first. */
  private static final int WINDOW = 16;

  private static final int NOBODY = -1;

  private final Endpoint endpoint;
  private final Call call;
  private final Group group;
  private final Primitive type;
  private final Object array;
  private final int[] bounds;
  private final int segment; // elements

  /** Block i covers {@code bounds[i]} up to {@code bounds[i + 1]}. */
  Ring(Endpoint endpoint, Call call, Primitive type, Object array, int[] bounds) {
    this.endpoint = endpoint;
    this.call = call;
    this.group = call.group();
    this.type = type;
    this.array = array;
    this.bounds = bounds;
    this.segment = Collective.SMALL_BYTES / type.bytes();
  }

  /** A block that is sent to a rank or received from it. */
  private record Transfer(int peer, int block) {
    static final Transfer NONE = new Transfer(NOBODY, NOBODY);
  }

  /** Consumes {@code count} received elements that belong at {@code from}. */
  private interface Sink {
    void accept(ByteBuffer in, int from, int count);
  }

  /** Leaves the reduced block i on rank i. */
  void reduceScatter(Op op) {
    Object operand = type.newArray(segment);
    Sink combine =
        (in, from, count) -> {
          type.unpack(in, operand, 0, count);
          type.combine(op, array, from, operand, count);
        };
    for (int step = 1; step < group.size(); step++) {
      transfer(toNext(-step), fromPrevious(-step - 1), combine);
    }
  }

  /** Copies block i from rank i to all ranks. */
  void allGather() {
    for (int step = 0; step < group.size() - 1; step++) {
      transfer(toNext(-step), fromPrevious(-step - 1), this::store);
    }
  }

  /** Copies block i from rank i to the root. */
  void gather(int root) {
    if (group.index() != root) {
      transfer(new Transfer(root, group.index()), Transfer.NONE, this::store);
      return;
    }
    for (int other : group.others()) {
      transfer(Transfer.NONE, new Transfer(other, other), this::store);
    }
  }

  /** Scatters the root's blocks, and then gathers them on all ranks except the root. */
  void broadcast(int root) {
    boolean isRoot = group.index() == root;
    if (isRoot) {
      for (int other : group.others()) {
        transfer(new Transfer(other, other), Transfer.NONE, this::store);
      }
    } else {
      transfer(Transfer.NONE, new Transfer(root, group.index()), this::store);
    }
    for (int step = 0; step < group.size() - 1; step++) {
      transfer(
          group.shifted(1) == root ? Transfer.NONE : toNext(-step),
          isRoot ? Transfer.NONE : fromPrevious(-step - 1),
          this::store);
    }
  }

  private Transfer toNext(int distanceOfBlock) {
    return new Transfer(group.shifted(1), group.shifted(distanceOfBlock));
  }

  private Transfer fromPrevious(int distanceOfBlock) {
    return new Transfer(group.shifted(-1), group.shifted(distanceOfBlock));
  }

  private void store(ByteBuffer in, int from, int count) {
    type.unpack(in, array, from, count);
  }

  private void transfer(Transfer out, Transfer in, Sink sink) {
    int sends = segments(out);
    int receives = segments(in);
    for (int i = 0; i < Math.max(sends, receives + WINDOW); i++) {
      if (i < sends) {
        Body body = Body.of(type, array, start(out, i), count(out, i));
        endpoint.send(call, out.peer(), false, body);
      }
      int due = i - WINDOW;
      if (due >= 0 && due < receives) {
        sink.accept(endpoint.receive(call, in.peer()).body(), start(in, due), count(in, due));
      }
    }
  }

  private int segments(Transfer transfer) {
    if (transfer.peer() == NOBODY) {
      return 0;
    }
    long length = (long) bounds[transfer.block() + 1] - bounds[transfer.block()];
    return (int) ((length + segment - 1) / segment);
  }

  private int start(Transfer transfer, int index) {
    return bounds[transfer.block()] + index * segment;
  }

  private int count(Transfer transfer, int index) {
    return Math.min(segment, bounds[transfer.block() + 1] - start(transfer, index));
  }
}
