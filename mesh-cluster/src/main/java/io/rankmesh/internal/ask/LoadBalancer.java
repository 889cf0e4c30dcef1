package io.rankmesh.internal.ask;

import io.rankmesh.actor.Status;
import io.rankmesh.actor.StatusMesh;
import io.rankmesh.admin.WorldEvent.ActorFailed;
import io.rankmesh.admin.WorldEvent.ProcLost;
import io.rankmesh.internal.client.Losses;
import io.rankmesh.internal.client.TerminationCause;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Slice;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/**
 * Chooses the least busy of the actors that have the same name. Ranks are those of the world,
 * unless a slice is given. Thread-safe.
 *
 * <p>Any sign of a failure excludes a member. No event reports that an actor has started, so the
 * agents of excluded members are probed, at most once per retry interval and only during use.
 */
public final class LoadBalancer implements Losses.Listener {
  private final WorldClient world;
  private final String name;
  private final AtomicIntegerArray outstanding;

  // Guarded by "this".
  private final BitSet excluded = new BitSet();
  private final BitSet probed = new BitSet(); // with no sign of a failure since the probe was sent
  private boolean isProbing;
  private long nextProbeNanos = System.nanoTime();
  private int turn;

  private LoadBalancer(WorldClient world, String name) {
    this.world = world;
    this.name = name;
    this.outstanding = new AtomicIntegerArray(world.shape().size());
  }

  /** Returns a balancer that knows the past failures in the world, and follows later ones. */
  public static LoadBalancer start(WorldClient world, String name) {
    LoadBalancer balancer = new LoadBalancer(world, name);
    world.watch().losses().add(balancer);
    return balancer;
  }

  /** Stops following the failures in the world. */
  public void stop() {
    world.watch().losses().remove(this);
  }

  /**
   * Returns the rank in the slice with the fewest outstanding requests, and an excluded one only if
   * there is no other. Ties are broken round-robin.
   */
  public int leastBusy(Slice slice) {
    int[] due = startProbe();
    if (due.length > 0) {
      new ActorCalls(world, name)
          .status(IntStream.of(due))
          .whenComplete(
              (status, failure) ->
                  endProbe(failure == null ? running(due, status) : IntStream.empty()));
    }
    return choose(slice);
  }

  private synchronized int choose(Slice slice) {
    int size = slice.size();
    int first = Math.floorMod(turn, size);
    int least = first;
    for (int i = 1; i < size && load(slice, least) > 0; i++) {
      int next = (first + i) % size;
      if (load(slice, next) < load(slice, least)) {
        least = next;
      }
    }
    turn = least + 1;
    return least;
  }

  private int load(Slice slice, int index) {
    int rank = slice.baseRank(index);
    return excluded.get(rank) ? Integer.MAX_VALUE : outstanding.get(rank);
  }

  /** Returns the ranks to probe now, if any. */
  private synchronized int[] startProbe() {
    if (excluded.isEmpty() || isProbing || System.nanoTime() - nextProbeNanos < 0) {
      return new int[0];
    }
    isProbing = true;
    probed.or(excluded);
    return probed.stream().toArray();
  }

  private static IntStream running(int[] ranks, StatusMesh status) {
    return IntStream.range(0, ranks.length)
        .filter(i -> status.statuses().get(i) instanceof Status.Running)
        .map(i -> ranks[i]);
  }

  private synchronized void endProbe(IntStream running) {
    include(running.filter(probed::get));
    probed.clear();
    isProbing = false;
    nextProbeNanos = System.nanoTime() + world.settings().retryInterval().toNanos();
  }

  /** Sends a request. One to a single member is counted until it completes. */
  public <R, T> CompletableFuture<T> ask(Gather.Request<R, T> request) {
    int[] ranks = request.recipients().ranks();
    if (ranks.length != 1 || ranks[0] >= outstanding.length()) { // the world may have grown
      return Gather.ask(world, request, this::exclude);
    }
    outstanding.incrementAndGet(ranks[0]);
    return Gather.ask(world, request, this::exclude)
        .whenComplete((reply, failure) -> outstanding.decrementAndGet(ranks[0]));
  }

  /** Skips these members until they are known to be running. */
  public synchronized void exclude(IntStream ranks) {
    ranks
        .filter(rank -> rank < outstanding.length()) // the world may have grown
        .forEach(
            rank -> {
              excluded.set(rank);
              probed.clear(rank);
            });
  }

  /** Records that these members are running. */
  public synchronized void include(IntStream ranks) {
    ranks.forEach(excluded::clear);
  }

  @Override
  public void onLost(List<ProcLost> procs) {
    exclude(procs.stream().mapToInt(lost -> lost.proc().rank().value()));
  }

  @Override
  public void onFailed(List<ActorFailed> actors) {
    exclude(
        actors.stream()
            .map(event -> event.failed().actor())
            .filter(actor -> actor.name().equals(name))
            .map(ActorId::owner)
            .mapToInt(proc -> proc.rank().value()));
  }

  /** No member is better than another, because every ask fails with the cause. */
  @Override
  public void onTerminated(TerminationCause cause) {}
}
