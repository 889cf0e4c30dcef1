package com.example.shop;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Stands in for the shop's web page: orders a random quantity of each product every second. */
final class Customers {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private Customers() {}

  static void start(ActorSystem<?> system) {
    Cancellable visits =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                INTERVAL, INTERVAL, () -> visit(system), system.executionContext());
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceUnbind(),
            "customers",
            () -> {
              visits.cancel();
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  private static void visit(ActorSystem<?> system) {
    for (String name : Product.NAMES) {
      Product.named(system, name).tell(new Product.Buy(ThreadLocalRandom.current().nextInt(1, 10)));
    }
  }
}
