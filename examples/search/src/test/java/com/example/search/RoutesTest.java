package com.example.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.example.search.Replica.Command;
import com.example.search.Replica.Hit;
import com.example.search.Replica.Hits;
import com.example.search.Replica.Query;
import com.example.search.Routes.Found;
import com.zaxxer.hikari.HikariDataSource;
import io.rankmesh.testkit.TestActorMesh;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Searches and writes without a cluster: first on probes, and then on the real replicas. */
class RoutesTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final HikariDataSource database = emptyDatabase();
  private final Documents documents = new Documents(database);

  private static HikariDataSource emptyDatabase() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(
        "jdbc:h2:mem:" + UUID.randomUUID() + ";INIT=RUNSCRIPT FROM 'classpath:schema.sql'");
    pool.setMaximumPoolSize(1);
    return pool;
  }

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
    database.close();
  }

  private Routes routes(TestActorMesh<Command> index) {
    return new Routes(index.handle(), documents, Runnable::run, Duration.ofMinutes(1));
  }

  private static void answer(TestActorMesh<Command> index, int rank, Hit hit) {
    index.probe(rank).expectMessageClass(Query.class).replyTo().tell(new Hits(1, List.of(hit)));
  }

  @Test
  void aSearchMergesTheShardsThatAnswer() {
    TestActorMesh<Command> index =
        TestActorMesh.ofProbes(kit, "shard=3,replica=1", "replica", Command.class);

    CompletableFuture<Found> search = routes(index).search("pear");
    answer(index, 0, new Hit("fair", 1));
    answer(index, 1, new Hit("best", 2));
    index.probe(2).expectMessageClass(Query.class);
    index.kill(2);

    Found found = search.join();
    assertEquals(List.of(new Hit("best", 2), new Hit("fair", 1)), found.hits());
    assertEquals(1, found.failures().size());
  }

  @Test
  void theNextSearchSeesAWrite() {
    Routes routes = routes(TestActorMesh.of(kit, Replica.service(documents, 1 << 20)));

    routes.store("note", "a ripe pear").join();
    assertEquals(1, routes.search("Pear ripe").join().total());

    routes.store("note", "a ripe plum").join();
    assertEquals(0, routes.search("pear").join().total());
  }

  @Test
  void oneReplicaOfEachShardIsEnough() {
    TestActorMesh<Command> index = TestActorMesh.of(kit, Replica.service(documents, 1 << 20));
    Routes routes = routes(index);
    List.of("a", "b", "c", "d", "e").forEach(id -> routes.store(id, "pear").join());

    List.of(0, 2, 4).forEach(index::kill);
    assertEquals(5, routes.search("pear").join().total());

    List.of(0, 2, 4).forEach(index::restart); // they load from the database
    List.of(1, 3, 5).forEach(index::kill);
    assertEquals(5, routes.search("pear").join().total());
  }
}
