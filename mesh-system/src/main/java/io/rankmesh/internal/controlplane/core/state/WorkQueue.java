package io.rankmesh.internal.controlplane.core.state;

/**
 * The ranks of one world that the reconciler has to look at, and those that wait for something.
 * Never stored: after a takeover, all ranks are dirty.
 */
public final class WorkQueue {
  private final RankRuns dirty = new RankRuns();
  private final RankRuns needHost = new RankRuns();
  private final RankRuns readyToStop = new RankRuns();
  private final RankRuns readyToStart = new RankRuns();
  private final Runnable wake;
  private boolean mayHaveRoom;

  /**
   * @param wake schedules the world for the reconciler
   */
  WorkQueue(Runnable wake) {
    this.wake = wake;
  }

  /**
   * Queues a rank for the reconciler after its state or goal has changed, and removes it from the
   * waiting sets.
   */
  public void add(int rank) {
    needHost.remove(rank);
    readyToStop.remove(rank);
    readyToStart.remove(rank);
    dirty.add(rank);
    wake.run();
  }

  /** Queues the ranks that lack a host for the reconciler, because a host may have room now. */
  public void retryPlacement() {
    mayHaveRoom = true;
    needHost.take().stream().forEach(dirty::add);
    wake.run();
  }

  /**
   * Requeues the ranks that wait to be placed, stopped or started, because they may need a
   * different host.
   */
  void retryAll() {
    retryPlacement();
    readyToStop.take().stream().forEach(dirty::add);
    readyToStart.take().stream().forEach(dirty::add);
  }

  public RankRuns dirty() {
    return dirty;
  }

  /** Returns whether {@link #retryPlacement} was called since the last call. */
  public boolean takeMayHaveRoom() {
    boolean had = mayHaveRoom;
    mayHaveRoom = false;
    return had;
  }

  /** Returns the ranks whose next incarnation has no usable host. */
  public RankRuns needHost() {
    return needHost;
  }

  /** Returns the ranks that must stop for a restart, and whose next incarnation has a host. */
  public RankRuns readyToStop() {
    return readyToStop;
  }

  /** Returns the ranks that have a host and no process. */
  public RankRuns readyToStart() {
    return readyToStart;
  }
}
