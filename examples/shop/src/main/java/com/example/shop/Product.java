package com.example.shop;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import java.util.ArrayList;
import java.util.List;

/** A sharded entity with the stock and the recent orders of one product. */
final class Product {
  static final List<String> NAMES = List.of("apples", "bread", "cheese");

  private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "product");
  private static final int ORDERS_KEPT = 100;

  sealed interface Command extends CborSerializable {}

  record Buy(int quantity) implements Command {}

  record GetOrders(ActorRef<Orders> replyTo) implements Command {}

  record Restock(int target) implements Command {}

  record Orders(List<Integer> quantities) implements CborSerializable {}

  private final ActorContext<Command> context;
  private final String name;
  private final List<Integer> orders = new ArrayList<>();
  private int stock; // negative while customers wait for a delivery

  private Product(ActorContext<Command> context, String name) {
    this.context = context;
    this.name = name;
  }

  static void init(ActorSystem<?> system) {
    ClusterSharding.get(system).init(Entity.of(KEY, entity -> create(entity.getEntityId())));
  }

  static EntityRef<Command> named(ActorSystem<?> system, String name) {
    return ClusterSharding.get(system).entityRefFor(KEY, name);
  }

  private static Behavior<Command> create(String name) {
    return Behaviors.setup(context -> new Product(context, name).behavior());
  }

  private Behavior<Command> behavior() {
    return Behaviors.receive(Command.class)
        .onMessage(Buy.class, this::onBuy)
        .onMessage(GetOrders.class, this::onGetOrders)
        .onMessage(Restock.class, this::onRestock)
        .build();
  }

  private Behavior<Command> onBuy(Buy buy) {
    stock -= buy.quantity();
    orders.add(buy.quantity());
    if (orders.size() > ORDERS_KEPT) {
      orders.remove(0);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onGetOrders(GetOrders get) {
    get.replyTo().tell(new Orders(List.copyOf(orders)));
    return Behaviors.same();
  }

  private Behavior<Command> onRestock(Restock restock) {
    if (restock.target() > stock) {
      context.getLog().info("Restocked {} from {} to {}", name, stock, restock.target());
      stock = restock.target();
    }
    return Behaviors.same();
  }
}
