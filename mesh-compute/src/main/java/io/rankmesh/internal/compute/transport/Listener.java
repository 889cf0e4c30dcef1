package io.rankmesh.internal.compute.transport;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.os.PortRange;
import io.rankmesh.internal.os.PortReservation;
import io.rankmesh.internal.time.AwakeClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on a node's data port. A connection gets a thread and buffers only after it
 * has sent the token of the {@link DataAddress}, so other clients cost almost nothing.
 */
final class Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

  /**
   * The most connections that may be open without having sent the token of the {@link DataAddress}.
   * Beyond that, the oldest is closed.
   */
  private static final int MAX_PENDING = 512;

  /**
   * How often to try binding a port. Another program may take a port that the mesh has reserved.
   */
  private static final int BIND_ATTEMPTS = 5;

  private static final Duration TICK = Duration.ofSeconds(1);

  private final Connections node;
  private final ServerSocketChannel server;
  private final Selector selector;
  private final DataAddress address;
  private final Map<SocketChannel, Pending> pending = new LinkedHashMap<>(); // oldest first

  private record Pending(ByteBuffer token, long sinceNanos) {}

  private Listener(Connections node, ServerSocketChannel server, DataAddress address)
      throws IOException {
    this.node = node;
    this.server = server;
    this.address = address;
    this.selector = Selector.open();
    server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
  }

  /**
   * Listens at a free port of the range.
   *
   * @param host the name under which other nodes reach the interface
   */
  static Listener open(Connections node, InetAddress networkInterface, String host, PortRange range)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      ServerSocketChannel server = ServerSocketChannel.open();
      try (PortReservation free =
          range
              .reserve()
              .orElseThrow(() -> new BindException(range.exhausted() + "; widen the range"))) {
        server.bind(new InetSocketAddress(networkInterface, free.port()), MAX_PENDING);
        Listener listener =
            new Listener(node, server, new DataAddress(UUID.randomUUID(), host, free.port()));
        node.start("listener", listener::run);
        return listener;
      } catch (IOException e) {
        server.close();
        if (attempt == BIND_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  DataAddress address() {
    return address;
  }

  void close() {
    Wire.close(server);
    selector.wakeup();
  }

  private void run() {
    while (server.isOpen()) {
      try {
        selector.select(this::onReady, TICK.toMillis());
        dropOldest();
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        if (server.isOpen()) {
          LOG.warn("can't accept a connection at {}: {}", address, e.toString());
          LockSupport.parkNanos(TICK.toNanos());
        }
      }
    }
    pending.keySet().forEach(Wire::close);
    Wire.close(selector);
  }

  private void onReady(SelectionKey key) {
    if (key.channel() instanceof SocketChannel socket) {
      readToken(key, socket);
      return;
    }
    try {
      SocketChannel socket = server.accept();
      if (socket != null) {
        pending.put(
            socket, new Pending(ByteBuffer.allocate(DataAddress.TOKEN_BYTES), AwakeClock.nanos()));
        socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void readToken(SelectionKey key, SocketChannel socket) {
    ByteBuffer token = requireNonNull(pending.get(socket)).token();
    try {
      if (socket.read(token) >= 0 && token.hasRemaining()) {
        return;
      }
      if (!token.flip().equals(address.tokenBytes())) {
        throw new IOException("not a peer");
      }
      key.cancel();
      socket.configureBlocking(true);
      Wire wire = node.watch(socket.socket());
      node.start("frames from " + socket.getRemoteAddress(), () -> serve(wire));
    } catch (IOException stranger) {
      Wire.close(socket);
    }
    pending.remove(socket);
  }

  /**
   * Serves one accepted connection. Leaves it to the sending node to report a failure, because only
   * that node knows which data was lost.
   */
  private void serve(Wire wire) {
    try {
      if (node.hasTls()) {
        wire.startTlsAsServer(node.engines(), address);
      }
      new Inbound(wire, node).run();
    } catch (IOException | RuntimeException e) {
      LOG.debug("a connection to {} has ended", address, e);
    } finally {
      wire.close();
    }
  }

  private void dropOldest() {
    for (var oldest = pending.entrySet().iterator(); oldest.hasNext(); ) {
      Map.Entry<SocketChannel, Pending> next = oldest.next();
      if (pending.size() <= MAX_PENDING
          && AwakeClock.since(next.getValue().sinceNanos()).compareTo(node.timeout()) < 0) {
        return;
      }
      Wire.close(next.getKey());
      oldest.remove();
    }
  }
}
