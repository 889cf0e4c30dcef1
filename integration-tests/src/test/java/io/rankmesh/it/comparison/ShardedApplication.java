package io.rankmesh.it.comparison;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityContext;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import io.rankmesh.it.comparison.Writers.Command;
import io.rankmesh.it.comparison.Writers.Kind;
import io.rankmesh.it.comparison.Writers.Stop;
import io.rankmesh.it.comparison.Writers.Write;
import io.rankmesh.testing.Waiting;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Runs each kind of writer as a type of entity in Cluster Sharding. */
final class ShardedApplication extends Application {
  private final Map<Writer, Runnable> passivations = new ConcurrentHashMap<>();

  @Override
  void declare(ActorSystem<?> node, Kind kind) {
    var entity =
        Entity.of(key(kind), context -> create(kind, context))
            .withEntityProps(DispatcherSelector.blocking());
    ClusterSharding.get(node)
        .init(kind.needsStopMessage() ? entity.withStopMessage(new Stop()) : entity);
  }

  private Behavior<Command> create(Kind kind, EntityContext<Command> entity) {
    Writer writer = new Writer(kind, Integer.parseInt(entity.getEntityId()));
    return Behaviors.setup(context -> {
      var passivate = new ClusterSharding.Passivate<>(context.getSelf());
      passivations.put(writer, () -> entity.getShard().tell(passivate));
      return behavior(writer);
    });
  }

  @Override
  void cast(Writer writer, String value) {
    entity(writer).tell(new Write(value, sender().ignoreRef()));
  }

  @Override
  CompletableFuture<Done> ask(Writer writer, String value) {
    return entity(writer)
        .<Done>ask(replyTo -> new Write(value, replyTo), Waiting.LIMIT)
        .toCompletableFuture();
  }

  @Override
  void restart(Kind kind) {
    Stream.of(0, 1).forEach(rank -> passivations.get(new Writer(kind, rank)).run());
  }

  /** Sharding does not tell when it stops an entity, and one that is blocked can't tell either. */
  @Override
  boolean areStopping(Kind kind, int count) {
    return !buffers(kind)
        || Stream.of(0, 1).filter(rank -> observer(new Writer(kind, rank)).isStopping).count()
            >= count;
  }

  private EntityRef<Command> entity(Writer writer) {
    return ClusterSharding.get(sender())
        .entityRefFor(key(writer.kind()), Integer.toString(writer.rank()));
  }

  private static EntityTypeKey<Command> key(Kind kind) {
    return EntityTypeKey.create(Command.class, kind.name());
  }
}
