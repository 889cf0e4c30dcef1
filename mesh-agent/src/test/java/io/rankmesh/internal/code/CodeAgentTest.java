package io.rankmesh.internal.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.protocol.CodeMessage.Keep;
import io.rankmesh.internal.protocol.CodeMessage.Kept;
import io.rankmesh.internal.protocol.CodeMessage.Piece;
import io.rankmesh.internal.protocol.CodeMessage.Read;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A client sends a jar to a node of the control plane, and hosts load it from there. */
class CodeAgentTest {
  /** Several pieces, and more than are in flight at once. */
  private static final int BYTES = 20 * Piece.MAX_BYTES + 1;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static ActorTestKit kit;

  @TempDir Path directory;
  private final List<ActorRef<CodeMessage>> keepers = new CopyOnWriteArrayList<>();
  private final TestProbe<CodeMessage> client = kit.createTestProbe(CodeMessage.class);
  private final TestProbe<Kept> kept = kit.createTestProbe(Kept.class);
  private ActorRef<CodeMessage> keeper;
  private final List<ActorRef<Object>> agents = new ArrayList<>();
  private Path file;
  private CodeJar jar;

  @BeforeAll
  static void start() {
    kit = TestKits.create(ManualScheduler.config());
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startKeeper() throws IOException {
    byte[] content = new byte[BYTES];
    new Random(1).nextBytes(content);
    file = Files.write(directory.resolve("app.jar"), content);
    jar = new CodeJar("app.jar", ContentStore.hash(file), BYTES);
    keeper = agent().narrow();
  }

  /** A running agent would create its cache again while JUnit deletes it. */
  @AfterEach
  void stopAgents() {
    agents.forEach(agent -> kit.stop(agent, Waiting.LIMIT));
  }

  @Test
  @DisplayName("HA-42: a host that starts deletes the copies of crashed hosts, and nothing else")
  void deletesTheCopiesOfCrashedHostsWhenItStarts() throws IOException {
    Path cache = directory.resolve("cache" + (agents.size() + 1));
    try (ContentStore running = ContentStore.open(cache, 2 * BYTES, InstantSource.system())) {
      Path ofRunning = rankDirectory(running);
      Path ofCrashed;
      try (ContentStore crashed = ContentStore.open(cache, 2 * BYTES, InstantSource.system())) {
        ofCrashed = rankDirectory(crashed);
      }
      Path result = Files.createFile(ofCrashed.resolve("model.txt"));

      settle(agent().narrow());

      assertThat(PrivateDirectory.list(ofCrashed, "*")).containsExactly(result);
      assertThat(cache.resolve("1")).isDirectoryNotContaining("glob:**/*.copies");
      assertThat(ofRunning.resolve(jar.name())).exists();
    }
  }

  private Path rankDirectory(ContentStore store) throws IOException {
    store.add(jar, file, Set.of());
    return RankDirectory.create(
            new ProcIncarnation(ProcId.parse("train[0]"), 1),
            List.of(jar),
            List.of(store.find(jar).orElseThrow()),
            List.of(directory.resolve("ranks")),
            Instant.parse("2027-01-01T00:00:00Z"))
        .path();
  }

  /** Starts the agent of a node on another machine. */
  private ActorRef<Object> agent() {
    Path cache = directory.resolve("cache" + (agents.size() + 1));
    CodeSettings settings = new CodeSettings(cache, 2 * BYTES, TIMEOUT);
    ActorRef<Object> agent =
        kit.spawn(
                CodeAgent.create(
                    settings,
                    InstantSource.system(),
                    () -> keepers.stream().map(keeper -> keeper.path().toString()).toList()),
                MeshProps.BLOCKING)
            .unsafeUpcast();
    agents.add(agent);
    return agent;
  }

  private static CompletableFuture<List<Path>> load(ActorRef<Object> host, CodeJar... jars) {
    CompletableFuture<List<Path>> files = new CompletableFuture<>();
    host.tell(new CodeAgent.Load(files, List.of(jars), text -> {}, files));
    return files;
  }

  /** Waits until the agent has handled all earlier messages. */
  private static void settle(ActorRef<CodeMessage> agent) {
    TestProbe<CodeMessage.Keepers> caller = kit.createTestProbe();
    agent.tell(new CodeMessage.FindKeepers(caller.getRef()));
    caller.receiveMessage();
  }

  private void send(Read read) throws IOException {
    read.replyTo().tell(CodeAgent.piece(read, file));
  }

  /** Sends the jar to the keeper. */
  private void upload() throws IOException {
    keeper.tell(new Keep(List.of(jar), client.getRef(), kept.getRef()));
    for (long sent = 0; sent < BYTES; sent += Piece.MAX_BYTES) {
      send(client.expectMessageClass(Read.class));
    }
    assertThat(kept.receiveMessage().problem()).isEmpty();
  }

  @Test
  void hostsLoadAJarAfterItsSenderIsGone() throws IOException {
    upload();
    client.stop();
    keepers.add(keeper);

    for (int host = 0; host < 2; host++) {
      assertThat(Waiting.get(load(agent(), jar)))
          .singleElement()
          .satisfies(copy -> assertThat(copy).hasSameBinaryContentAs(file));
    }
  }

  @Test
  void aJarThatTheNodeHasIsNotSentAgain() throws IOException {
    upload();

    keeper.tell(new Keep(List.of(jar), client.getRef(), kept.getRef()));

    assertThat(kept.receiveMessage().problem()).isEmpty();
    client.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("concurrent requests load a jar once")
  void concurrentRequestsLoadAJarOnce() throws IOException {
    keepers.add(client.getRef());
    ActorRef<Object> host = agent();

    CompletableFuture<List<Path>> first = load(host, jar);
    CompletableFuture<List<Path>> second = load(host, jar);
    for (long sent = 0; sent < BYTES; sent += Piece.MAX_BYTES) {
      send(client.expectMessageClass(Read.class));
    }

    assertThat(Waiting.get(first)).isEqualTo(Waiting.get(second));
    client.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("a damaged copy is loaded again")
  void aDamagedCopyIsLoadedAgain() throws IOException {
    keeper.tell(new Keep(List.of(jar), client.getRef(), kept.getRef()));
    Read first = client.expectMessageClass(Read.class);
    byte[] damaged = new byte[Piece.MAX_BYTES];
    first.replyTo().tell(new Piece(jar, 0, damaged, Optional.empty()));
    for (long sent = Piece.MAX_BYTES; sent < BYTES; sent += Piece.MAX_BYTES) {
      send(client.expectMessageClass(Read.class));
    }

    for (long sent = 0; sent < BYTES; sent += Piece.MAX_BYTES) {
      send(client.expectMessageClass(Read.class));
    }

    assertThat(kept.receiveMessage().problem()).isEmpty();
  }

  @Test
  void lostPiecesAreRequestedAgainFromAnotherSource() throws IOException {
    upload();
    keepers.addAll(List.of(client.getRef(), keeper));

    ActorRef<Object> host = agent();
    CompletableFuture<List<Path>> files = load(host, jar);
    send(client.expectMessageClass(Read.class));
    settle(host.narrow());

    // The first check sees progress, the second does not.
    ManualTime.get(kit.system()).timePasses(TIMEOUT.dividedBy(Download.ATTEMPTS).multipliedBy(2));

    assertThat(Waiting.get(files).get(0)).hasSameBinaryContentAs(file);
  }

  @Test
  @DisplayName("a load without progress fails with the jar, the node and the reason")
  void anUnreachableSourceFailsTheLoadWithJarNodeAndReason() {
    keepers.add(keeper);

    ActorRef<Object> host = agent();
    CompletableFuture<List<Path>> files = load(host, jar);
    settle(host.narrow());
    settle(keeper);

    ManualTime.get(kit.system()).timePasses(TIMEOUT);

    assertThatThrownBy(() -> Waiting.get(files))
        .rootCause()
        .isInstanceOf(IOException.class)
        .hasMessageContaining("app.jar can't be loaded on akka://")
        .hasMessageContaining("no progress for 30000 ms")
        .hasMessageEndingWith("does not have it");
  }

  @Test
  void aJarIsNotGivenUpWhileItWaitsForOthers() {
    Download waiting = new Download(jar);
    waiting.addClient(client.getRef());

    for (int check = 0; check < Download.ATTEMPTS; check++) {
      assertThat(waiting.check(List.of())).isEmpty();
    }
  }

  @Test
  void aNodeWithoutRoomRefusesToKeepAJar() {
    CodeJar large = new CodeJar("large.jar", jar.sha256(), 3L * BYTES);
    keeper.tell(new Keep(List.of(large), client.getRef(), kept.getRef()));
    Read read = client.expectMessageClass(Read.class);
    read.replyTo().tell(new Piece(large, 0, new byte[1], Optional.empty()));

    assertThat(kept.receiveMessage().problem().orElseThrow())
        .contains("large.jar can't be loaded on akka://")
        .contains("mesh.code.cache-size");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theOnlyCopyOfAWorldsCodeOutlivesTheCache() throws IOException {
    upload();
    keepers.add(keeper);
    CompletableFuture<List<Path>> ofWorld = new CompletableFuture<>();
    keeper
        .unsafeUpcast()
        .tell(new CodeAgent.Load(new WorldId("train"), List.of(jar), text -> {}, ofWorld));
    Waiting.get(ofWorld);

    for (int time = 0; time < 2; time++) {
      ProgramFiles.delete(directory.resolve("cache1"));
      assertThat(Waiting.get(load(agent(), jar)).get(0)).hasSameBinaryContentAs(file);
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aDownloadStartsAgainIfTheCacheIsDeleted() throws IOException {
    keeper.tell(new Keep(List.of(jar), client.getRef(), kept.getRef()));
    send(client.expectMessageClass(Read.class));
    settle(keeper);
    ProgramFiles.delete(directory.resolve("cache1"));

    for (long sent = Piece.MAX_BYTES; sent < BYTES; sent += Piece.MAX_BYTES) {
      send(client.expectMessageClass(Read.class));
    }
    upload();
  }
}
