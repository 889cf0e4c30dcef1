package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Session;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.ServiceSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The searches of docs/how-to/query-a-service.md. */
record Library(ActorMesh<Library.Command> index, Duration timeout) {
  sealed interface Command extends MeshSerializable {}

  record Find(String word, ActorRef<Ids> replyTo) implements Command {}

  record Fetch(List<String> ids, ActorRef<StatusReply<Texts>> replyTo) implements Command {}

  record Ids(List<String> best) implements MeshSerializable {}

  record Texts(Map<String, String> byId) implements MeshSerializable {}

  CompletableFuture<Gathered<Texts>> get(Collection<String> ids) {
    return index.forKeys(ids).askWithStatus(Texts.class, Fetch::new).asReplicaRead().gather();
  }

  CompletableFuture<Gathered<Texts>> search(String word, String user) {
    Session search = index.session(timeout).withKey(user);
    return index
        .ask(Ids.class, to -> new Find(word, to))
        .in(search)
        .asReplicaRead()
        .gather()
        .thenCompose(found ->
            index
                .forKeys(best(found))
                .askWithStatus(Texts.class, Fetch::new)
                .in(search)
                .asReplicaRead()
                .gather());
  }

  private static List<String> best(Gathered<Ids> found) {
    return found.valuesOrThrow().values().stream()
        .flatMap(ids -> ids.best().stream())
        .sorted()
        .limit(3)
        .toList();
  }

  static ServiceSpec<Command> spec(Map<String, String> documents) {
    return ServiceSpec.of(
            "library",
            "shard=3",
            Command.class,
            spawn -> {
              Map<String, String> own = new HashMap<>(documents);
              own.keySet().removeIf(id -> spawn.shape().rankOfKey(id) != spawn.rank());
              return Behaviors.<Command>receiveMessage(command -> {
                switch (command) {
                  case Find find -> find(find, own);
                  case Fetch fetch ->
                      fetch
                          .replyTo()
                          .tell(
                              StatusReply.success(
                                  new Texts(
                                      fetch.ids().stream()
                                          .collect(Collectors.toMap(id -> id, own::get)))));
                }
                return Behaviors.same();
              });
            })
        .withReplicas(2);
  }

  private static void find(Find find, Map<String, String> texts) {
    Session session = Session.of(find.replyTo());
    List<String> ids =
        texts.keySet().stream()
            .takeWhile(_ -> session.timeLeft().isPositive())
            .filter(id -> texts.get(id).contains(find.word()))
            .toList();
    find.replyTo().tell(new Ids(ids));
  }
}
