package io.rankmesh.internal.store;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the code of all worlds on a node of the control plane. A spare host can then start a lost
 * rank after the client is gone, and after other nodes of the control plane were replaced.
 *
 * <p>The replicated records of the worlds name their jars. A node that joins later downloads them
 * from the other nodes.
 */
public final class WorldCode extends AbstractBehavior<Replicator.SubscribeResponse<Bucket>> {
  private final ActorRef<CodeAgent.Command> agent;
  private final Map<String, Map<WorldId, List<CodeJar>>> byBucket = new HashMap<>();

  private WorldCode(
      ActorContext<Replicator.SubscribeResponse<Bucket>> context,
      ActorRef<CodeAgent.Command> agent) {
    super(context);
    this.agent = agent;
  }

  public static Behavior<Replicator.SubscribeResponse<Bucket>> create(
      ActorRef<CodeAgent.Command> agent) {
    return Behaviors.setup(context -> new WorldCode(context, agent));
  }

  @Override
  public Receive<Replicator.SubscribeResponse<Bucket>> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::onResponse).build();
  }

  private Behavior<Replicator.SubscribeResponse<Bucket>> onResponse(
      Replicator.SubscribeResponse<Bucket> response) {
    if (response instanceof Replicator.Changed<Bucket> changed) {
      Map<WorldId, List<CodeJar>> jars = jars(changed.get(changed.key()));
      Map<WorldId, List<CodeJar>> before = byBucket.put(changed.key().id(), jars);
      update(before == null ? Map.of() : before, jars);
    }
    return this;
  }

  private static Map<WorldId, List<CodeJar>> jars(Bucket bucket) {
    Map<WorldId, List<CodeJar>> jars = new HashMap<>();
    for (WorldRecord world : bucket.worlds()) {
      if (world instanceof WorldRecord.Created created
          && !created.request().environment().code().isEmpty()) {
        jars.put(world.world(), created.request().environment().code());
      }
    }
    return jars;
  }

  private void update(Map<WorldId, List<CodeJar>> before, Map<WorldId, List<CodeJar>> now) {
    now.forEach(
        (world, jars) -> {
          if (!jars.equals(before.get(world))) {
            agent.tell(new CodeAgent.Load(world, jars, text -> {}, new CompletableFuture<>()));
          }
        });
    before.keySet().stream()
        .filter(world -> !now.containsKey(world))
        .forEach(world -> agent.tell(new CodeAgent.Release(world)));
  }
}
