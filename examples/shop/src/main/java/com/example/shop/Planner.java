package com.example.shop;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import com.typesafe.config.Config;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A cluster singleton that restocks all products at intervals. The forecasts run in a world of JVM
 * procs, so they can't exhaust the heap of the shop's nodes.
 */
final class Planner {
  sealed interface Command {}

  private record Plan() implements Command {}

  private record Planned() implements Command {}

  private record Failed(Throwable cause) implements Command {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Mesh mesh;
  private final Duration interval;
  private final Duration askTimeout;

  private Planner(ActorContext<Command> context, TimerScheduler<Command> timers, Mesh mesh) {
    Config settings = context.getSystem().settings().config().getConfig("shop");
    this.context = context;
    this.timers = timers;
    this.mesh = mesh;
    this.interval = settings.getDuration("planning-interval");
    this.askTimeout = settings.getDuration("ask-timeout");
  }

  static void init(ActorSystem<?> system, Mesh mesh) {
    Behavior<Command> planner =
        Behaviors.setup(
            context -> Behaviors.withTimers(timers -> new Planner(context, timers, mesh).start()));
    ClusterSingleton.get(system).init(SingletonActor.of(planner, "planner"));
  }

  private Behavior<Command> start() {
    context.getSelf().tell(new Plan());
    return Behaviors.receive(Command.class)
        .onMessage(Plan.class, plan -> onPlan())
        .onMessage(Planned.class, planned -> onPlanned())
        .onMessage(Failed.class, this::onFailed)
        .build();
  }

  private Behavior<Command> onPlan() {
    WorldSpec spec =
        WorldSpec.named("forecast")
            .withShape("host=3,slot=1")
            .withJvmProcs()
            .withStopOnCreatorExit();
    context.pipeToSelf(
        mesh.createWorld(spec).thenCompose(this::restockAndStop),
        (done, failure) -> failure == null ? new Planned() : new Failed(failure));
    return Behaviors.same();
  }

  /** Stops the world also if a forecast fails. */
  private CompletionStage<Void> restockAndStop(World world) {
    CompletableFuture<Void> all =
        CompletableFuture.allOf(
            Product.NAMES.stream()
                .map(name -> restock(world, name).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    return all.handle((done, failure) -> world)
        .thenCompose(World::stop)
        .thenCompose(stopped -> all);
  }

  private CompletionStage<Void> restock(World world, String name) {
    EntityRef<Product.Command> product = Product.named(mesh.system(), name);
    return product
        .ask(Product.GetOrders::new, askTimeout)
        .thenCompose(orders -> Forecast.stockFor(world, orders.quantities()))
        .thenAccept(stock -> product.tell(new Product.Restock(stock)));
  }

  private Behavior<Command> onPlanned() {
    context.getLog().info("Planned the stock of {} products", Product.NAMES.size());
    timers.startSingleTimer(new Plan(), interval);
    return Behaviors.same();
  }

  private Behavior<Command> onFailed(Failed failed) {
    context.getLog().error("Planning has failed", failed.cause());
    timers.startSingleTimer(new Plan(), interval);
    return Behaviors.same();
  }
}
