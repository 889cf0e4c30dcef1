package io.rankmesh.benchmarks;

import io.rankmesh.benchmarks.PlannedService.Sizes;
import io.rankmesh.internal.protocol.HostNode;
import java.lang.ref.Reference;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** Measures the decisions of the control plane's core, without actors, network or storage. */
final class ScaleBenchmark {
  /** The serial collector leaves some garbage, except in every fourth full collection. */
  private static final int COLLECTIONS = 4;

  private static final int RANKS_PER_HOST = 20;

  /**
   * The sizes of a service: enough to survive the losses, and at most what a declaration allows.
   */
  private static final int MIN_RANKS = 240;

  private static final int MAX_RANKS = 10_000;

  private ScaleBenchmark() {}

  static void run(Results results, int procs) throws Exception {
    Fleet fleet = new Fleet(procs);
    // A control plane rarely creates or evicts a large world, so these run without a warm-up.
    LiveWorld first = new LiveWorld(fleet);
    results.measure("create and join all", 0, 1, () -> Results.time(first::start));
    results.measure("eviction", 0, 1, () -> Results.time(first::evict));

    LiveWorld world = LiveWorld.of(fleet);
    Random random = new Random(1);
    results.measure(
        "health change",
        50_000,
        50_000,
        () -> Results.time(() -> world.flap(random.nextInt(procs))).dividedBy(2));
    results.measure("snapshot of all", 50, 50, () -> Results.time(world::snapshot));
    Iterator<HostNode> hosts = fleet.hosts().iterator();
    int losses = Math.min(100, fleet.hosts().size());
    results.measure("host loss", 0, losses, () -> Results.time(() -> world.lose(hosts.next())));
    try {
      results.print("memory per proc", retainedBytes(procs) / procs + " B");
    } finally {
      Reference.reachabilityFence(world);
      Reference.reachabilityFence(first);
    }
    planning(results, Math.min(Math.max(procs, MIN_RANKS), MAX_RANKS));
  }

  /** Measures whole rounds of planning for a service, with 20 ranks on each host. */
  private static void planning(Results results, int ranks) throws Exception {
    List<HostNode> hosts = new Fleet(ranks / RANKS_PER_HOST * Fleet.PROCS_PER_HOST).hosts();
    String size = "%s ranks on %s hosts".formatted(ranks, hosts.size());
    Function<Sizes, PlannedService> twoReplicas =
        sizes -> new PlannedService(hosts, /* shards= */ ranks / 2, /* replicas= */ 2, sizes);
    results.measure("plan " + size, 2, 5, () -> twoReplicas.apply(Sizes.EQUAL).planAll());
    results.measure(
        "plan with unequal sizes", 1, 3, () -> twoReplicas.apply(Sizes.UNEQUAL).planAll());
    results.measure(
        "plan with too little room",
        1,
        3,
        () -> twoReplicas.apply(Sizes.TOO_LITTLE_ROOM).planAll());
    results.measure(
        "plan from three replicas to two",
        1,
        3,
        () -> {
          PlannedService shrinking =
              new PlannedService(hosts, /* shards= */ ranks / 3, /* replicas= */ 3, Sizes.EQUAL);
          shrinking.planAll();
          return shrinking.planOneReplicaLess();
        });
    PlannedService service = twoReplicas.apply(Sizes.EQUAL);
    service.planAll();
    Iterator<HostNode> lost = hosts.iterator();
    int losses = Math.min(10, hosts.size() / 12);
    results.measure(
        "plan after a host's loss", losses, losses, () -> service.planLossOf(lost.next()));
  }

  /** Returns the heap that the core retains for a world, including its names and addresses. */
  private static long retainedBytes(int procs) {
    long before = usedBytes();
    Object core = LiveWorld.of(new Fleet(procs)).core();
    try {
      return usedBytes() - before;
    } finally {
      Reference.reachabilityFence(core);
    }
  }

  private static long usedBytes() {
    Runtime runtime = Runtime.getRuntime();
    long least = Long.MAX_VALUE;
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
      least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
    }
    return least;
  }
}
