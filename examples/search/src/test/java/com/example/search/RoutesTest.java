package com.example.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.pattern.StatusReply;
import com.example.search.Replica.Command;
import com.example.search.Replica.Hit;
import com.example.search.Replica.Hits;
import com.example.search.Replica.Query;
import com.example.search.Replica.Refresh;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariDataSource;
import io.rankmesh.ActorMesh;
import io.rankmesh.Session;
import io.rankmesh.testkit.TestActorMesh;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches and writes, on probes and on the real replicas. */
class RoutesTest {
  @TempDir Path disks;
  private final ActorTestKit kit = ActorTestKit.create();
  private final HikariDataSource database = emptyDatabase();
  private final Documents documents = new Documents(database);

  static HikariDataSource emptyDatabase() {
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
    return routes(index, List.of(index));
  }

  private Routes routes(TestActorMesh<Command> answering, List<TestActorMesh<Command>> indexes) {
    return new Routes(
        answering.handle(),
        indexes.stream().map(TestActorMesh::handle).toList(),
        documents,
        Runnable::run,
        Duration.ofDays(1));
  }

  /** Starts the real replicas, each with a directory of its own. */
  private TestActorMesh<Command> replicas(int shards) {
    return TestActorMesh.of(kit, rank -> Replica.service(documents, settingsOf(shards, rank)));
  }

  private IndexSettings settingsOf(int shards, int rank) {
    String name = "index" + shards;
    return new IndexSettings(
        name,
        shards,
        /* replicas= */ 2,
        disks.resolve(name + "-rank-" + rank),
        /* shardSize= */ 1 << 20,
        /* returnTimeout= */ Duration.ofMinutes(1));
  }

  private static void answer(TestActorMesh<Command> index, int shard, Hit hit) {
    Query query = index.probe(shard).expectMessageClass(Query.class);
    query.replyTo().tell(StatusReply.success(new Hits(1, List.of(hit))));
  }

  private TestActorMesh<Command> probes() {
    return TestActorMesh.ofProbes(kit, "shard=3", /* replicas= */ 1, Command.class);
  }

  private static void crash(TestActorMesh<Command> index, int shard) {
    index.probe(shard).receiveMessage();
    index.kill(shard);
  }

  private CompletableFuture<HttpResponse> send(TestActorMesh<Command> index, HttpRequest request)
      throws Exception {
    return routes(index).all().handler(kit.system()).apply(request).toCompletableFuture();
  }

  private static JsonNode body(HttpResponse response) throws IOException {
    return new ObjectMapper().readTree(((HttpEntity.Strict) response.entity()).getData().toArray());
  }

  private HttpResponse get(Routes routes, String uri) {
    try {
      return routes.all().handler(kit.system()).apply(HttpRequest.GET(uri)).toCompletableFuture().join();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private JsonNode search(Routes routes, String parameters) {
    try {
      return body(get(routes, "/search?q=" + parameters));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int total(Routes routes, String words) {
    return search(routes, words.replace(' ', '+')).get("total").asInt();
  }

  @Test
  void thePagesOfASearchComeFromTheSameReplicas() throws Exception {
    for (int number = 0; number < 45; number++) {
      documents.put("note-" + number, "pear " + "leaf ".repeat(number % 7));
    }
    Routes routes = routes(replicas(/* shards= */ 3));

    List<JsonNode> pages = IntStream.rangeClosed(1, 5).mapToObj(page -> search(routes, "pear&page=" + page)).toList();

    assertEquals(45, pages.stream().flatMap(page -> page.findValuesAsText("id").stream()).distinct().count());
    assertEquals(1, pages.stream().map(page -> page.get("replicas")).distinct().count());
    assertEquals(StatusCodes.BAD_REQUEST, get(routes, "/search?q=pear&page=0").status());
  }

  @Test
  void theHitsOfThePageAreExplained() throws Exception {
    for (int number = 0; number < 12; number++) {
      documents.put("note-" + number, "a ripe pear");
    }

    JsonNode found = search(routes(replicas(/* shards= */ 3)), "pear&page=2&explain=true");

    assertEquals(2, found.get("explanations").size());
    for (JsonNode hit : found.get("hits")) {
      String explanation = found.get("explanations").get(hit.get("id").asText()).asText();
      assertTrue(explanation.startsWith(hit.get("score").asText()), explanation);
    }
  }

  private Socket connect(TestActorMesh<Command> index, String headers) throws IOException {
    ServerBinding server =
        Http.get(kit.system())
            .newServerAt("127.0.0.1", /* port= */ 0)
            .bindFlow(Connection.serving(routes(index).all().handler(kit.system())))
            .toCompletableFuture()
            .join();
    Socket client = new Socket("127.0.0.1", server.localAddress().getPort());
    String request = "GET /search?q=pear " + headers + "\r\nHost: search\r\n\r\n";
    client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return client;
  }

  @Test
  void theSearchOfAClientThatHasGoneIsCancelled() throws IOException {
    TestActorMesh<Command> index = probes();
    Socket client = connect(index, "HTTP/1.1");
    Session session = Session.of(index.probe(0).expectMessageClass(Query.class).replyTo());
    assertTrue(session.timeLeft().isPositive());

    client.close();

    index.probe(0).awaitAssert(
        Duration.ofMinutes(2),
        () -> {
          assertEquals(Duration.ZERO, session.timeLeft());
          return session;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP/1.1", "HTTP/1.1\r\nConnection: Close", "HTTP/1.0"})
  void aClientThatWaitsGetsItsResult(String headers) throws IOException {
    try (Socket client = connect(replicas(/* shards= */ 3), headers)) {
      assertEquals("HTTP/1.1 200", new String(client.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
    }
  }

  @Test
  void aSearchFailsIfAShardDoesNotAnswer() throws Exception {
    TestActorMesh<Command> index = probes();

    var search = send(index, HttpRequest.GET("/search?q=pear"));
    answer(index, 0, new Hit("fair", 1));
    answer(index, 1, new Hit("best", 2));
    crash(index, 2);

    assertEquals(StatusCodes.SERVICE_UNAVAILABLE, search.join().status());
    assertTrue(body(search.join()).get("error").asText().contains("shard 2"));
    assertFalse(body(search.join()).has("total"));
  }

  @Test
  void aPartialSearchMergesTheShardsThatAnswer() throws Exception {
    TestActorMesh<Command> index = probes();

    var search = send(index, HttpRequest.GET("/search?q=pear&partial=true"));
    answer(index, 0, new Hit("fair", 1));
    answer(index, 1, new Hit("best", 2));
    crash(index, 2);

    assertEquals(StatusCodes.OK, search.join().status());
    assertEquals(List.of("best", "fair"), body(search.join()).findValuesAsText("id"));
    assertEquals(1, body(search.join()).get("failures").size());
  }

  @Test
  void aPartialSearchFailsIfNoShardAnswers() throws Exception {
    TestActorMesh<Command> index = probes();

    var search = send(index, HttpRequest.GET("/search?q=pear&partial=true"));
    List.of(0, 1, 2).forEach(shard -> crash(index, shard));

    assertEquals(StatusCodes.SERVICE_UNAVAILABLE, search.join().status());
  }

  @Test
  void aWriteThatAReplicaHasNotIndexedIsOnlyAccepted() throws Exception {
    TestActorMesh<Command> index = probes();

    var write = send(index, HttpRequest.PUT("/documents/note").withEntity("a ripe pear"));
    crash(index, Shape.parse("shard=3").rankOfKey("note"));

    assertEquals(StatusCodes.ACCEPTED, write.join().status());
    assertEquals(1, body(write.join()).get("lagging").size());
  }

  @Test
  void aWriteNamesEachReplicaThatLags() {
    var index = TestActorMesh.ofProbes(kit, "shard=1", /* replicas= */ 3, Command.class);

    var write = routes(index).store("note", "a ripe pear");
    List<StatusReply<Done>> replies =
        List.of(StatusReply.ack(), StatusReply.error("full"), StatusReply.error("closed"));
    for (int replica = 0; replica < replies.size(); replica++) {
      Refresh refresh = index.probe(/* shard= */ 0, replica).expectMessageClass(Refresh.class);
      refresh.replyTo().tell(replies.get(replica));
    }

    assertEquals(StatusCodes.ACCEPTED, write.join().status());
    assertEquals(2, write.join().lagging().size());
    assertTrue(write.join().lagging().getFirst().contains("replica 1"));
    assertTrue(write.join().lagging().getLast().contains("replica 2"));
  }

  @Test
  void aWriteDoesNotWaitForAReplicaThatHasNoPlace() {
    try (TestMesh oneNode = TestMesh.start()) {
      ActorMesh<Command> index =
          oneNode
              .mesh()
              .service(Replica.service(documents, settingsOf(/* shards= */ 1, /* rank= */ 0)));
      Routes routes =
          new Routes(index, List.of(index), documents, Runnable::run, Duration.ofMinutes(1));
      assertEquals(0, total(routes, "pear"));

      assertEquals(StatusCodes.OK, routes.store("note", "a ripe pear").join().status());
      assertEquals(1, total(routes, "pear"));
    }
  }

  @Test
  void aWriteWaitsForAnIndexThatOnlyOtherNodesSearch() {
    TestActorMesh<Command> answering = probes();
    TestActorMesh<Command> other = probes();
    int shard = Shape.parse("shard=3").rankOfKey("note");

    var write = routes(answering, List.of(answering, other)).store("note", "a ripe pear");
    answering.probe(shard).expectMessageClass(Refresh.class).replyTo().tell(StatusReply.ack());
    other.probe(shard).expectMessageClass(Refresh.class).replyTo().tell(StatusReply.error("full"));

    assertEquals(StatusCodes.ACCEPTED, write.join().status());
    assertTrue(write.join().lagging().getFirst().contains("full"));
  }

  @Test
  void nodesThatSearchDifferentIndexesSeeEachOthersWrites() throws Exception {
    documents.put("earlier", "pear");
    var indexes = List.of(replicas(/* shards= */ 3), replicas(/* shards= */ 4));
    Routes oldNode = routes(indexes.getFirst(), indexes);
    Routes newNode = routes(indexes.getLast(), indexes);

    oldNode.store("a", "pear").join();
    assertEquals(2, total(newNode, "pear"));

    newNode.store("b", "pear").join();
    assertEquals(3, total(oldNode, "pear"));
  }

  @Test
  void theNextSearchSeesAWrite() {
    Routes routes = routes(replicas(/* shards= */ 3));

    routes.store("note", "a ripe pear").join();
    assertEquals(1, total(routes, "Pear ripe"));

    routes.store("note", "a ripe plum").join();
    assertEquals(0, total(routes, "pear"));
  }

  @Test
  void oneReplicaOfEachShardIsEnough() {
    TestActorMesh<Command> index = replicas(/* shards= */ 3);
    Routes routes = routes(index);
    List.of("a", "b", "c", "d", "e").forEach(id -> routes.store(id, "pear").join());

    List<Integer> shards = List.of(0, 1, 2);
    shards.forEach(shard -> index.kill(shard, /* replica= */ 0));
    assertEquals(5, total(routes, "pear"));

    shards.forEach(shard -> index.restart(shard, /* replica= */ 0)); // they catch up
    shards.forEach(shard -> index.kill(shard, /* replica= */ 1));
    assertEquals(5, total(routes, "pear"));
  }
}
