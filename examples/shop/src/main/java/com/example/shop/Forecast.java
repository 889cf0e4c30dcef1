package com.example.shop;

import io.rankmesh.World;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/** A Monte Carlo simulation of the demand for a product. Each rank runs a share of the trials. */
final class Forecast {
  private static final int ORDERS_AHEAD = 200;
  private static final int TRIALS_PER_RANK = 20_000;
  private static final double SERVICE_LEVEL = 0.99;

  private Forecast() {}

  /** Returns the stock that covers the next orders in 99% of the trials. */
  static CompletionStage<Integer> stockFor(World world, List<Integer> orders) {
    return Compute.on(world).run(rank -> simulate(rank, orders)).thenApply(all -> all.get(0));
  }

  private static int simulate(RankContext rank, List<Integer> orders) {
    if (orders.isEmpty()) {
      return 0;
    }
    SplittableRandom random = new SplittableRandom(rank.index());
    int[] trialsByDemand = new int[ORDERS_AHEAD * Collections.max(orders) + 1];
    for (int trial = 0; trial < TRIALS_PER_RANK; trial++) {
      trialsByDemand[random.ints(ORDERS_AHEAD, 0, orders.size()).map(orders::get).sum()]++;
    }
    rank.allReduce(trialsByDemand, Op.SUM);

    int stock = 0;
    int covered = trialsByDemand[0];
    while (covered < SERVICE_LEVEL * TRIALS_PER_RANK * rank.size()) {
      covered += trialsByDemand[++stock];
    }
    return stock;
  }
}
