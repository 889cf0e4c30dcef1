package io.rankmesh.internal.compute.collective;

import io.rankmesh.compute.Op;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.ArrayPool;
import io.rankmesh.internal.compute.transport.Elements;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Runs the collectives on a large array by passing its blocks, one for each rank, around a ring of
 * the ranks. A reduce-scatter and an all-gather around the ring form a bandwidth-optimal
 * all-reduce, in which each rank sends less than twice the array (Patarasuk and Yuan, "Bandwidth
 * Optimal All-reduce Algorithms for Clusters of Workstations", 2009).
 *
 * <p>Blocks are pipelined in segments, so that sending overlaps with combining. Segments that
 * arrive early wait in the mailbox, and take less memory than the array. Ranks of one JVM pass a
 * segment on without a copy. A segment has one owner at a time, and its last owner releases it to
 * the {@link ArrayPool}.
 */
final class Ring {
  /**
   * How many packets ({@link Segment}s) a rank sends to the next rank before it waits for one from
   * the previous rank.
   */
  private static final int WINDOW = 4;

  private static final int NOBODY = -1;

  private final Endpoint endpoint;
  private final Call call;
  private final Group group;
  private final Primitive type;
  private final Object array;
  private final int[] bounds;
  private final int segment; // the length of a segment, in elements

  /**
   * Creates a ring in which block i covers the elements from {@code bounds[i]} to {@code bounds[i +
   * 1]}, exclusive.
   */
  Ring(Endpoint endpoint, Call call, Primitive type, Object array, int[] bounds) {
    this.endpoint = endpoint;
    this.call = call;
    this.group = call.group();
    this.type = type;
    this.array = array;
    this.bounds = bounds;
    int longest =
        IntStream.range(0, group.size()).map(i -> bounds[i + 1] - bounds[i]).reduce(1, Math::max);
    this.segment = Math.min(longest, ArrayPool.MAX_BYTES / type.bytes());
  }

  /** A range of the array's elements that is sent as one packet. */
  private record Segment(int from, int count) {}

  /**
   * Reduces the arrays of all ranks, and gives rank i block i of the result.
   *
   * @param result gets the block at {@code offset}; may be the array itself
   */
  void reduceScatter(Op op, Object result, int offset) {
    int start = bounds[group.index()];
    if (group.size() == 1) {
      System.arraycopy(array, start, result, offset, bounds[1] - start);
    }
    Object own = ArrayPool.acquire(type, segment);
    circulate(
        -1,
        (step, part) -> {
          Elements partial = step == 0 ? copy(part) : receive(group.shifted(-1));
          if (step > 0) {
            System.arraycopy(array, part.from(), own, 0, part.count());
            type.combine(op, partial.array(), own, part.count());
          }
          if (step < group.size() - 1) {
            send(group.shifted(1), partial);
          } else {
            System.arraycopy(
                partial.array(), 0, result, offset + part.from() - start, part.count());
            partial.release();
          }
        });
    ArrayPool.release(type, own);
  }

  /** Copies each rank's block of the array to all other ranks, so that all have the whole array. */
  void allGather() {
    allGatherExcept(NOBODY);
  }

  /**
   * Copies each rank's block of the array to all ranks except {@code root}, which has the whole
   * array.
   */
  private void allGatherExcept(int root) {
    circulate(
        0,
        (step, part) -> {
          boolean passesOn = step < group.size() - 1 && group.shifted(1) != root;
          if (step > 0 && group.index() != root) {
            Elements received = store(group.shifted(-1), part);
            if (passesOn) {
              send(group.shifted(1), received);
            } else {
              received.release();
            }
          } else if (passesOn) {
            send(group.shifted(1), copy(part));
          }
        });
  }

  /** Copies each rank's block of the array into the array of the rank {@code root}. */
  void gather(int root) {
    if (group.index() != root) {
      sendBlock(root, group.index());
      return;
    }
    for (int other : group.others()) {
      storeBlock(other, other);
    }
  }

  /**
   * Copies the root's array to all ranks. The root sends each rank one block, and the ranks then
   * pass the blocks around the ring.
   */
  void broadcast(int root) {
    if (group.index() == root) {
      for (int other : group.others()) {
        sendBlock(other, other);
      }
    } else {
      storeBlock(root, group.index());
    }
    allGatherExcept(root);
  }

  /**
   * Calls {@code visit} with the step number and each {@link Segment} of the array, in the order in
   * which they pass this rank. The ranks pass {@link #WINDOW} segments of each block around the
   * whole ring before they start the next ones, so that the data stays in the processor's cache.
   *
   * @param distance the offset from this rank's block to the block of step 0; each further step
   *     goes back one block
   */
  private void circulate(int distance, BiConsumer<Integer, Segment> visit) {
    int longest = IntStream.range(0, group.size()).map(this::segments).max().orElseThrow();
    for (int first = 0; first < longest && group.size() > 1; first += WINDOW) {
      for (int step = 0; step < group.size(); step++) {
        int block = group.shifted(distance - step);
        for (int i = first; i < Math.min(first + WINDOW, segments(block)); i++) {
          visit.accept(step, segment(block, i));
        }
      }
    }
  }

  private void sendBlock(int peer, int block) {
    for (int i = 0; i < segments(block); i++) {
      send(peer, copy(segment(block, i)));
    }
  }

  private void storeBlock(int peer, int block) {
    for (int i = 0; i < segments(block); i++) {
      store(peer, segment(block, i)).release();
    }
  }

  private Elements store(int peer, Segment part) {
    Elements received = receive(peer);
    System.arraycopy(received.array(), 0, array, part.from(), part.count());
    return received;
  }

  private Elements copy(Segment part) {
    Object copy = ArrayPool.acquire(type, part.count());
    System.arraycopy(array, part.from(), copy, 0, part.count());
    return new Elements(type, copy, true);
  }

  private void send(int peer, Elements elements) {
    endpoint.send(call, peer, false, Body.of(elements));
  }

  private Elements receive(int peer) {
    return endpoint.receive(call, peer).elements().orElseThrow();
  }

  private int segments(int block) {
    long length = (long) bounds[block + 1] - bounds[block];
    return (int) ((length + segment - 1) / segment);
  }

  private Segment segment(int block, int index) {
    int from = bounds[block] + index * segment;
    return new Segment(from, Math.min(segment, bounds[block + 1] - from));
  }
}
