package io.rankmesh.it.recipes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Point;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The service of docs/how-to/change-a-schema.md. A list of words stands for the database. */
final class VersionedIndex {
  private VersionedIndex() {}

  record Count(String word, ActorRef<Integer> replyTo) implements MeshSerializable {}

  /** Schema 1 tells upper from lower case, and schema 2 does not. */
  static String normalize(int schema, String word) {
    return schema == 1 ? word : word.toLowerCase(Locale.ROOT);
  }

  static ServiceSpec<Count> spec(int schema, List<String> database) {
    Preparation<List<String>> load =
        Preparation.of(at -> build(schema, at, database), Duration.ofMinutes(2));
    return ServiceSpec.of(
            "index-v" + schema, "shard=2", Count.class, load, (_, words) -> member(schema, words))
        .withReplicas(2);
  }

  /** Declares a service for each schema, and returns the one to which this node sends queries. */
  static ActorMesh<Count> init(
      Mesh mesh, List<Integer> declared, int answering, List<String> database) {
    if (!declared.contains(answering)) {
      throw new IllegalArgumentException("schema " + answering + " is not among " + declared);
    }
    List<ActorMesh<Count>> all =
        declared.stream().map(schema -> mesh.service(spec(schema, database))).toList();
    return all.get(declared.indexOf(answering));
  }

  private static List<String> build(int schema, Point shard, List<String> database) {
    return IntStream.range(0, database.size())
        .filter(row -> row % shard.shape().size() == shard.rank())
        .mapToObj(row -> normalize(schema, database.get(row)))
        .toList();
  }

  private static Behavior<Count> member(int schema, List<String> words) {
    return Behaviors.receiveMessage(count -> {
      count.replyTo().tell(Collections.frequency(words, normalize(schema, count.word())));
      return Behaviors.same();
    });
  }
}
