package io.rankmesh.internal.store;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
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
public final class WorldCode {
  private final ActorRef<CodeAgent.Command> agent;
  private final Map<Integer, Map<WorldId, List<CodeJar>>> byBucket = new HashMap<>();

  public WorldCode(ActorRef<CodeAgent.Command> agent) {
    this.agent = agent;
  }

  /**
   * Tells the {@link CodeAgent} to load the jars of a bucket's worlds, and to release those of
   * worlds that have ended. Not thread-safe.
   */
  public void onBucket(Bucket bucket) {
    Map<WorldId, List<CodeJar>> before = byBucket.getOrDefault(bucket.index(), Map.of());
    Map<WorldId, List<CodeJar>> now = jars(bucket);
    byBucket.put(bucket.index(), now);
    now.forEach((world, jars) -> {
      if (!jars.equals(before.get(world))) {
        agent.tell(new CodeAgent.Load(world, jars, text -> {}, new CompletableFuture<>()));
      }
    });
    before.keySet().stream()
        .filter(world -> !now.containsKey(world))
        .forEach(world -> agent.tell(new CodeAgent.Release(world)));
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
}
