package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.service.LocalShards;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The service of docs/how-to/build-a-service.md. Each shard is one file. */
final class DiskIndex {
  static final int SHARDS = 3;

  record Query(ActorRef<String> replyTo) implements MeshSerializable {}

  record ShardFolder(Path directory) implements LocalShards {
    Path file(int shard) {
      return directory.resolve("shard-" + shard);
    }

    @Override
    public Set<Integer> list() {
      return IntStream.range(0, SHARDS)
          .filter(shard -> Files.exists(file(shard)))
          .boxed()
          .collect(Collectors.toSet());
    }

    @Override
    public void delete(int shard) throws IOException {
      Files.deleteIfExists(file(shard));
    }
  }

  private DiskIndex() {}

  static ServiceSpec<Query> spec(ShardFolder folder, IntFunction<String> download) {
    Preparation<String> load =
        Preparation.of(at -> open(folder, at.rank(), download), Duration.ofMinutes(20));
    return ServiceSpec.of("index", "shard=3", Query.class, load, DiskIndex::member)
        .withReplicas(2)
        .withLocalShards(folder)
        .withReturnTimeout(Duration.ofMinutes(5));
  }

  static String open(ShardFolder folder, int shard, IntFunction<String> download)
      throws IOException {
    Path file = folder.file(shard);
    if (!Files.exists(file) || !isIntact(file, shard)) {
      Files.writeString(file, download.apply(shard));
    }
    return Files.readString(file);
  }

  static String contentOf(int shard) {
    return "the data of shard " + shard;
  }

  private static boolean isIntact(Path file, int shard) throws IOException {
    return Files.readString(file).equals(contentOf(shard));
  }

  private static Behavior<Query> member(SpawnContext spawn, String data) {
    return Behaviors.receiveMessage(query -> {
      query.replyTo().tell(data);
      return Behaviors.same();
    });
  }
}
