package io.rankmesh.internal.compute.transport;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.artery.tcp.ConfigSSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.sun.management.ThreadMXBean;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.TlsKeys;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.TransferException.Kind;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.os.PortReservation;
import io.rankmesh.testing.Waiting;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.Option;

/** Real nodes and sockets, without a mesh. */
class ConnectionsTest {
  private static final String PLAIN = "mesh.host.accept-code = on";
  private static final String HASTY =
      PLAIN + ", mesh.link { delivery-timeout = 500ms, advanced.echo-ttl = 200ms }";
  private static final Config KEYS = TlsKeys.temporary().settings();
  private static final byte[] HELLO = {1, 2, 3};

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final AtomicBoolean isUsed = new AtomicBoolean(true);
  private final AtomicInteger received = new AtomicInteger();

  @AfterEach
  void terminate() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> get(system.getWhenTerminated()));
  }

  private static Config config(Config settings) {
    return NodeConfig.detached()
        .withAddress("127.0.0.1", 0)
        .over(settings.withFallback(ConfigFactory.parseString("mesh.link.delivery-timeout = 5m")));
  }

  private Connections node(String settings) {
    return node(ConfigFactory.parseString(settings));
  }

  private Connections node(Config settings) {
    return node(ActorSystemSetup.create(BootstrapSetup.create(config(settings))));
  }

  private Connections node(ActorSystemSetup setup) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "node", setup);
    systems.add(system);
    Connections node = Connections.get(system);
    node.keepOpenFor(this, isUsed::get);
    return node;
  }

  private long echo(Connections node) {
    return node.register((sender, bytes, elements) -> {
      received.incrementAndGet();
      return bytes;
    });
  }

  private static TransferException failure(CompletableFuture<byte[]> response) {
    return (TransferException) get(response.handle((bytes, failure) -> failure));
  }

  private static Socket socketTo(Connections node) throws IOException {
    return new Socket("127.0.0.1", DataAddress.parse(node.address()).port());
  }

  private static boolean isDropped(Socket socket) {
    try {
      socket.setSoTimeout((int) Waiting.LIMIT.toMillis());
      socket.getInputStream().readAllBytes();
      return true;
    } catch (IOException e) {
      return e instanceof SocketException;
    }
  }

  /** Returns a node that has the shared memory in {@code directory}, or none. */
  private Connections node(Path directory, boolean hasMemory) {
    return node(
        PLAIN + ", mesh.link.advanced.shared-memory = \"" + (hasMemory ? directory : "") + '"');
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @CsvSource({"true, true, 4", "true, false, 1", "false, true, 1", "false, false, 0"})
  @DisplayName("CO-13, CO-18: with any memory, data arrives intact, and a reset fails and frees it")
  void usesSharedMemoryIfBothHaveIt(
      boolean ofClient, boolean ofServer, int mappings, @TempDir Path directory) {
    Connections client = node(directory, ofClient);
    Connections server = node(directory, ofServer);
    AtomicReference<Object> arrived = new AtomicReference<>();
    long echo =
        server.register((sender, bytes, elements) -> {
          arrived.set(elements.orElseThrow().array());
          return bytes;
        });
    Random random = new Random(1);

    for (int length :
        new int[] {
          0, Bodies.LARGE_BYTES - 1, Bodies.LARGE_BYTES, 5_000_001, SharedSlots.SLOT_BYTES
        }) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      long[] longs = random.longs(length % 60_000).toArray();
      var elements = Optional.of(new Elements(Primitive.LONG, longs, false));

      assertThat(failure(client.send(server.address(), echo + 2, 0, bytes, elements)).kind())
          .isEqualTo(Kind.REFUSED);
      assertThat(
              Arrays.mismatch(get(client.send(server.address(), echo, 0, bytes, elements)), bytes))
          .isEqualTo(-1);
      assertThat(Arrays.mismatch((long[]) arrived.get(), longs)).isEqualTo(-1);
    }
    assertThat(SharedSlotsTest.mappings(directory)).isEqualTo(mappings);

    long resetting =
        server.register((sender, bytes, elements) -> {
          server.disconnect();
          return bytes;
        });
    assertThat(failure(client.send(server.address(), resetting, 0, new byte[5_000_000])).kind())
        .isEqualTo(Kind.DISCONNECTED);
    Waiting.untilAsserted(() -> assertThat(SharedSlotsTest.mappings(directory)).isZero());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("CO-13, CO-18: data arrives intact after its reader has paused with all slots full")
  void outlastsAPausedReader(@TempDir Path directory) {
    Connections client = node(directory, true);
    Connections server = node(directory, true);
    long echo = echo(server);
    byte[] large = new byte[20_000_000]; // more than the slots and the socket hold
    new Random(1).nextBytes(large);
    get(client.send(server.address(), echo, 0, large));
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    long pausing =
        server.register((sender, bytes, elements) -> resumed.thenApply(done -> bytes).join());

    client.send(server.address(), pausing, 0, HELLO);
    var response = client.send(server.address(), echo, 0, large);
    Waiting.until("a write to the socket", ConnectionsTest::isWritingABodyToASocket);
    resumed.complete(null);

    assertThat(Arrays.mismatch(get(response), large)).isEqualTo(-1);
  }

  private static boolean isWritingABodyToASocket() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getMethodName().equals("toSocket"));
  }

  @Test
  @DisplayName("CO-14: with TLS, only a node with the mesh's keys reaches a receiver")
  void usesTheKeysOfTheNode(@TempDir Path directory) throws IOException {
    Connections server = node(KEYS);
    long echo = echo(server);
    byte[] large = new byte[3_000_001];
    new Random(1).nextBytes(large);

    Config theirs = TlsKeys.create(directory).settings();
    Connections stranger = node(theirs);
    Connections intruder =
        node(
            KEYS.withOnlyPath("akka.remote.artery.ssl.config-ssl-engine.trust-store")
                .withFallback(theirs));
    assertThat(failure(stranger.send(server.address(), echo, 0, HELLO)))
        .hasMessageContainingAll("can't connect", "SSL");
    assertThat(failure(intruder.send(server.address(), echo, 0, HELLO)))
        .hasMessageContaining("can't connect");
    assertThat(failure(node(HASTY).send(server.address(), echo, 0, HELLO)).kind())
        .isEqualTo(Kind.DISCONNECTED);
    assertThat(received).hasValue(0);

    assertThat(Arrays.mismatch(get(node(KEYS).send(server.address(), echo, 0, large)), large))
        .isEqualTo(-1);
  }

  @Test
  @DisplayName(
      "CO-14: an application's own SSL engine provider secures the connections, and may reject a peer")
  void usesTheProviderOfTheApplication() {
    Connections other = node(KEYS);
    AtomicReference<Throwable> objection = new AtomicReference<>(new IOException("unknown peer"));
    Config withoutProvider =
        ConfigFactory.parseString(PLAIN + ", akka.remote.artery.ssl.ssl-engine-provider = none")
            .withFallback(KEYS);
    Connections embedded =
        node(
            ActorSystemSetup.create(
                BootstrapSetup.create(config(withoutProvider)), objecting(objection)));

    assertThat(failure(embedded.send(other.address(), echo(other), 0, HELLO)))
        .as("as a client")
        .hasMessageContaining("unknown peer");
    assertThat(failure(other.send(embedded.address(), echo(embedded), 0, HELLO)))
        .as("as a server")
        .hasMessageContaining("can't connect");
    assertThat(received).hasValue(0);

    objection.set(null);
    assertThat(get(embedded.send(other.address(), echo(other), 0, HELLO))).isEqualTo(HELLO);
    assertThat(get(other.send(embedded.address(), echo(embedded), 0, HELLO))).isEqualTo(HELLO);
  }

  private static SSLEngineProviderSetup objecting(AtomicReference<Throwable> objection) {
    return SSLEngineProviderSetup.create(system ->
        new ConfigSSLEngineProvider(system) {
          @Override
          public Option<Throwable> verifyClientSession(String host, SSLSession session) {
            return Option.apply(objection.get());
          }

          @Override
          public Option<Throwable> verifyServerSession(String host, SSLSession session) {
            return Option.apply(objection.get());
          }
        });
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX) // macOS has only one loopback address
  @CsvSource({"'', 127.0.0.1", "127.0.0.2, 127.0.0.2"})
  @DisplayName("CO-14: the port is open only on the interface of Artery")
  void listensWhereArteryDoes(String setting, String open) throws IOException {
    Connections server = node(PLAIN + ", akka.remote.artery.bind.hostname = \"" + setting + "\"");
    int port = DataAddress.parse(server.address()).port();

    new Socket(open, port).close();
    assertThatThrownBy(() -> new Socket("127.0.0.3", port).close())
        .isInstanceOf(ConnectException.class);
  }

  @Test
  @DisplayName("CO-14: a frame gets no memory if it names no receiver, or exceeds half of the heap")
  void allocatesNothingForARefusedFrame() throws IOException {
    Connections node = node(PLAIN);
    int length = 64 << 20;
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket peer = new Socket(server.getInetAddress(), server.getLocalPort());
        Socket accepted = server.accept()) {
      peer.getOutputStream().write(ByteBuffer.allocate(20).putInt(16, length).array());
      peer.shutdownOutput();
      long before = threads.getCurrentThreadAllocatedBytes();

      assertThatThrownBy(new Inbound(node.watch(accepted), node)::run)
          .isInstanceOf(EOFException.class);
      Wire.allocate(
          Primitive.BYTE,
          (int) Math.min(Runtime.getRuntime().maxMemory() / 2 + 1, Integer.MAX_VALUE));

      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(length);
    }
  }

  @Test
  @DisplayName("CO-14: a node that does not accept code has no connections")
  void needsPermissionForCode() {
    assertThatThrownBy(() -> node("mesh.host.accept-code = auto"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("mesh.host.accept-code");
  }

  @Test
  @DisplayName("CO-14: garbage and a thousand silent connections reach no receiver, and harm none")
  void survivesStrangers() throws IOException {
    Connections server = node(PLAIN);
    long echo = echo(server);
    List<Socket> silent = new ArrayList<>();
    try (Socket garbage = socketTo(server)) {
      for (int i = 0; i < 1000; i++) {
        silent.add(socketTo(server));
      }
      try (Socket late = socketTo(server)) {
        late.getOutputStream().write(new byte[100]);
        assertThat(isDropped(late)).isTrue();
      }
      assertThat(isDropped(garbage)).isTrue();

      assertThat(get(node(PLAIN).send(server.address(), echo, 0, HELLO))).isEqualTo(HELLO);
      assertThat(received).hasValue(1);
    } finally {
      silent.forEach(Wire::close);
    }
  }

  @Test
  @DisplayName("CO-14: a peer that sends a negative length or falls silent is dropped")
  void dropsAPeerThatBreaksTheProtocol() throws IOException {
    Connections server = node(HASTY);
    long echo = echo(server);

    for (int length : new int[] {-1, 100}) {
      try (Socket peer = socketTo(server)) {
        peer.getOutputStream()
            .write(
                ByteBuffer.allocate(36)
                    .put(DataAddress.parse(server.address()).tokenBytes())
                    .putLong(echo)
                    .putLong(0)
                    .putInt(length)
                    .array());
        assertThat(isDropped(peer)).isTrue();
      }
    }
    assertThat(received).hasValue(0);
  }

  @Test
  @DisplayName(
      "CO-14: a frame for an unknown receiver is refused, and the later ones arrive in order")
  void refusesFramesOneByOne() {
    Connections server = node(PLAIN);
    Connections client = node(PLAIN);
    Queue<Long> senders = new ConcurrentLinkedQueue<>();
    long sink =
        server.register(
            (sender, bytes, elements) -> senders.add(sender) ? Connections.NO_BYTES : null);

    var first = client.send(server.address(), sink, 1, new byte[1 << 20]);
    var stray = client.send(server.address(), sink + 2, 2, new byte[1 << 20]);
    var last = client.send(server.address(), sink, 3, HELLO);

    assertThat(get(first)).isEmpty();
    assertThat(failure(stray).kind()).isEqualTo(Kind.REFUSED);
    assertThat(get(last)).isEmpty();
    assertThat(senders).containsExactly(1L, 3L);
  }

  @Test
  @DisplayName("CO-14: a later listener at the same port gets no frames for its predecessor")
  void checksTheIdentityOfTheListener() {
    Connections server = node(PLAIN);
    DataAddress current = DataAddress.parse(server.address());
    Connections other = node(PLAIN);
    DataAddress former =
        new DataAddress(DataAddress.parse(other.address()).token(), current.host(), current.port());

    assertThat(echo(server)).as("the first id of each node").isNotEqualTo(echo(other));
    assertThat(failure(other.send(former.text(), echo(server), 0, HELLO)).kind())
        .isEqualTo(Kind.DISCONNECTED);
    assertThat(received).hasValue(0);
  }

  @Test
  @DisplayName("CO-13: a reset fails the frames in flight, and later ones get a new connection")
  void replacesAConnection() {
    Connections server = node(PLAIN);
    Connections client = node(PLAIN);
    long resetting =
        server.register((sender, bytes, elements) -> {
          server.disconnect();
          return bytes;
        });

    assertThat(failure(client.send(server.address(), resetting, 0, HELLO)))
        .hasMessageContainingAll(client.name(), DataAddress.parse(server.address()).toString());
    assertThat(get(client.send(server.address(), echo(server), 0, HELLO))).isEqualTo(HELLO);
  }

  @Test
  @DisplayName(
      "CO-13: a port that does not answer gives an error with both addresses and the setting")
  void namesABlockedPort() throws IOException {
    Connections client = node(HASTY);
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      DataAddress address = new DataAddress(UUID.randomUUID(), "127.0.0.1", mute.getLocalPort());

      assertThat(failure(client.send(address.text(), 1, 0, HELLO)))
          .hasMessageContainingAll(client.name(), address.toString(), "mesh.port-range");
    }
  }

  @Test
  @DisplayName("CO-13: a connection waits for a network that is down, as for one that is silent")
  void waitsForARoute() {
    Connections client = node(HASTY);
    // The kernel has no TCP route to a multicast address, and sends nothing.
    DataAddress address = new DataAddress(UUID.randomUUID(), "224.0.0.1", 20_000);
    long startNanos = System.nanoTime();

    assertThat(failure(client.send(address.text(), 1, 0, HELLO)))
        .hasMessageContaining(address.toString());
    assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(client.timeout().toNanos());
  }

  @Test
  @DisplayName("CO-13: a write ends when the peer has stopped reading")
  void givesUpOnAPausedPeer() throws IOException {
    Connections client = node(HASTY);
    try (ServerSocket paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      DataAddress address = new DataAddress(UUID.randomUUID(), "127.0.0.1", paused.getLocalPort());
      var response = client.send(address.text(), 1, 0, new byte[32 << 20]);

      try (Socket accepted = paused.accept()) {
        accepted.getOutputStream().write(new byte[Long.BYTES + Integer.BYTES]);

        assertThat(failure(response)).hasMessageContaining("mesh.link.delivery-timeout");
      }
    }
  }

  @Test
  void pingsAnIdleConnection() throws IOException {
    Connections client = node(PLAIN + ", mesh.link.delivery-timeout = 12s");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      DataAddress address = new DataAddress(UUID.randomUUID(), "127.0.0.1", server.getLocalPort());
      client.send(address.text(), 1, 0, Connections.NO_BYTES);

      try (Socket accepted = server.accept()) {
        accepted.getOutputStream().write(new byte[Long.BYTES + Integer.BYTES]);
        accepted.getInputStream().skipNBytes(16 + 2 * 21); // the token, the frame and a ping
        accepted.getOutputStream().write(ByteBuffer.allocate(12).putLong(2).array());

        assertThat(accepted.getInputStream().readNBytes(21)).hasSize(21);
      }
    }
  }

  @Test
  @DisplayName("the port is in mesh.port-range, and closes with its last user")
  void closesWhenUnused() throws IOException {
    Connections server = node(PLAIN + ", mesh.port-range = 19000-19999");
    int port = DataAddress.parse(server.address()).port();
    assertThat(port).isBetween(19_000, 19_999);

    try (Socket peer = socketTo(server)) {
      peer.getOutputStream().write(DataAddress.parse(server.address()).tokenBytes().array());
      isUsed.set(false);

      assertThat(isDropped(peer)).isTrue();
      Waiting.until("the port is free", () -> PortReservation.isFree(port));
    }
  }

  @Test
  @DisplayName("a large value can be fetched until its owner drops it")
  void freesALargeValue() {
    node(PLAIN);
    node(PLAIN);
    AtomicReference<byte[]> value = new AtomicReference<>(new byte[LargeValues.INLINE_BYTES + 1]);
    byte[] reference = LargeValues.offer(systems.get(0), value.get());

    assertThat(reference).hasSizeLessThan(100);
    assertThat(get(LargeValues.fetch(systems.get(1), reference))).isEqualTo(value.get());

    value.set(null);
    Waiting.until(
        "the release",
        () -> {
          System.gc();
          return get(LargeValues.fetch(systems.get(1), reference).handle((it, e) -> e != null));
        });
  }
}
