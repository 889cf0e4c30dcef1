package io.rankmesh.internal.downing;

import akka.actor.Address;
import io.rankmesh.internal.concurrent.Background;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Observes the process of another node through a connection to its port. When the process exits,
 * its machine closes the connection and refuses new ones. A paused process keeps the connection. A
 * machine that is off or cut off does not respond at all.
 *
 * <p>Call {@link #ask} periodically. No method blocks. Not thread-safe.
 */
public final class ProcessProbe {
  private static final Cleaner CLEANER = Cleaner.create();

  /** How long to wait for a connection before the next attempt. */
  private static final long CONNECT_NS = 1_000_000_000L;

  private final Supplier<CompletableFuture<Node>> resolver;
  private final boolean isMovable;
  private CompletableFuture<Node> node;
  private final Connection connection = new Connection();
  private boolean dropsConnections;

  /** How the node's machine has responded. */
  public enum Result {
    /** The port accepts connections. */
    OPEN,
    /** No process listens on the port, or a firewall rejects connections to it. */
    REFUSED,
    /** The machine has not responded yet, or has stopped responding. */
    NONE
  }

  private record Node(InetSocketAddress address, boolean isOnThisMachine) {}

  /**
   * The probe's socket, which {@link #run} closes. A Cleaner closes it in the end, because Akka
   * discards failure detectors without notice.
   */
  private static final class Connection implements Runnable {
    private @Nullable SocketChannel channel;
    private long since;

    @Override
    public void run() {
      try {
        if (channel != null) {
          channel.close();
        }
      } catch (IOException e) {
        // Ignore a failed close, because the socket is discarded anyway.
      }
      channel = null;
    }
  }

  private ProcessProbe(Address address, boolean isMovable) {
    this.resolver = () -> CompletableFuture.supplyAsync(() -> find(address), Background.EXECUTOR);
    this.isMovable = isMovable;
    this.node = resolver.get();
    CLEANER.register(this, connection);
  }

  /** Observes the node at this address. */
  public static ProcessProbe of(Address node) {
    return new ProcessProbe(node, false);
  }

  /**
   * Observes the node with this host name, which is resolved again while its machine does not
   * respond. A restarted container keeps its name, but gets another IP address.
   */
  public static ProcessProbe ofMovable(Address node) {
    return new ProcessProbe(node, true);
  }

  /** Resolves a host name, and checks whether it belongs to this machine. Blocks. */
  private static Node find(Address node) {
    try {
      InetAddress ip = InetAddress.getByName(node.getHost().orElseThrow());
      return new Node(
          new InetSocketAddress(ip, node.getPort().orElseThrow()),
          ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isFound() {
    return node.isDone() && !node.isCompletedExceptionally();
  }

  /**
   * Returns whether the node is known to have exited: it was on this machine, and its port is free.
   * A refused connection alone proves nothing, because a firewall refuses in the same way.
   */
  public boolean hasExited() {
    if (!isFound() || !node.join().isOnThisMachine() || ask() != Result.REFUSED) {
      return false;
    }
    try (SocketChannel socket = SocketChannel.open()) {
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(node.join().address());
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /** Returns the current response of the node's machine; initially {@link Result#NONE}. */
  public Result ask() {
    if (!isFound()) {
      resolveAgain();
      return Result.NONE;
    }
    try {
      // If the process has closed the connection, the second call opens a new one.
      return isOpen() || (isFound() && isOpen()) ? Result.OPEN : Result.NONE;
    } catch (ConnectException e) {
      connection.run();
      return Result.REFUSED;
    } catch (IOException e) {
      connection.run();
      return Result.NONE;
    }
  }

  /**
   * Returns whether {@link #ask} has found that the port closes its connections at once, as a proxy
   * does when nothing runs behind it.
   */
  public boolean dropsConnections() {
    return dropsConnections;
  }

  /** Closes the connection. */
  public void close() {
    connection.run();
  }

  private void resolveAgain() {
    if (isMovable && node.isDone()) {
      node = resolver.get();
    }
  }

  /** Returns whether the connection is open. Opens a new one if there is none. */
  private boolean isOpen() throws IOException {
    if (connection.channel == null) {
      connection.channel = SocketChannel.open();
      connection.since = System.nanoTime();
      connection.channel.configureBlocking(false);
      connection.channel.connect(node.join().address());
    }
    if (!connection.channel.finishConnect()) {
      if (System.nanoTime() - connection.since > CONNECT_NS) {
        connection.run();
        resolveAgain();
      }
      return false;
    }
    boolean isRecent = System.nanoTime() - connection.since <= CONNECT_NS;
    if (isClosed(connection.channel)) {
      dropsConnections = isRecent;
      connection.run();
      return false;
    }
    dropsConnections &= isRecent;
    return true;
  }

  /**
   * Returns whether the node has closed the connection. The read consumes no data, because a node
   * never sends first.
   */
  private static boolean isClosed(SocketChannel channel) {
    try {
      return channel.read(ByteBuffer.allocate(1)) < 0;
    } catch (IOException reset) {
      return true;
    }
  }
}
