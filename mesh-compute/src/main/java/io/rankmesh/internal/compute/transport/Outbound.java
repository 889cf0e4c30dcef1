package io.rankmesh.internal.compute.transport;

import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.time.AwakeClock;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that this node opens, with one thread that writes frames and one that reads replies.
 * A sender never waits for the socket, so a job can be cancelled without harming other jobs that
 * share the connection. Thread-safe.
 */
final class Outbound {
  private static final Logger LOG = LoggerFactory.getLogger(Outbound.class);

  /**
   * How often to try a connection that the peer refuses or drops. A flooded {@link Listener} drops
   * valid connections too.
   */
  private static final int OPENING_ATTEMPTS = 3;

  /**
   * The timeout of one attempt to connect. Retrying with a new socket avoids TCP's backoff, which
   * would prolong an outage.
   */
  private static final int CONNECT_MILLIS = 3000;

  /** Pause between attempts to connect, which fail at once while the network has no route. */
  private static final Duration RETRY = Duration.ofMillis(200);

  private static final String FIREWALLS =
      "; firewalls must allow the ports of mesh.port-range between the machines of a job and its"
          + " driver";

  /** The receiver id of a ping. No receiver has this id, so the peer replies at once. */
  private static final long NOBODY = 0;

  /**
   * With at most this many bytes in flight, the caller of {@link #send} writes to the socket
   * itself. They fit into the kernel's buffer, so the write can't block. They are below {@link
   * Bodies#LARGE_BYTES}, so only the writer thread touches shared memory.
   */
  private static final int DIRECT_BYTES = 16 << 10;

  /** The overhead that each frame counts toward {@link #DIRECT_BYTES}. */
  private static final int FRAME_BYTES = 128;

  private final Connections node;
  private final DataAddress address;
  private final BlockingQueue<Frame> unwritten = new LinkedBlockingQueue<>();

  // Guarded by "this".
  private final Queue<Sent> unacknowledged = new ArrayDeque<>();
  private @Nullable TransferException failure;
  private Bodies.@Nullable Writer idle; // the connection while the writer thread is idle, else null
  private long bytesInFlight;
  private long sentAtNanos;
  private boolean isPingLast;

  private record Frame(long receiver, long sender, byte[] bytes, Optional<Elements> elements) {
    static final Frame PING = new Frame(NOBODY, NOBODY, Connections.NO_BYTES, Optional.empty());

    int length() {
      return bytes.length + elements.map(Elements::bytes).orElse(0);
    }
  }

  private record Sent(int length, CompletableFuture<byte[]> response) {}

  Outbound(Connections node, DataAddress address) {
    this.node = node;
    this.address = address;
  }

  CompletableFuture<byte[]> send(
      long receiver, long sender, byte[] bytes, Optional<Elements> elements) {
    return send(new Frame(receiver, sender, bytes, elements));
  }

  private synchronized CompletableFuture<byte[]> send(Frame frame) {
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    Sent sent = new Sent(frame.length(), new CompletableFuture<>());
    unacknowledged.add(sent);
    bytesInFlight += FRAME_BYTES + (long) sent.length();
    sentAtNanos = System.nanoTime();
    isPingLast = frame.receiver() == NOBODY;
    if (idle != null && bytesInFlight <= DIRECT_BYTES) {
      writeNow(idle, frame);
    } else {
      idle = null;
      unwritten.add(frame);
    }
    return sent.response();
  }

  /**
   * Writes a frame on the caller's thread, which saves waking the writer thread. An error closes
   * the socket, and the reader thread reports it.
   */
  private void writeNow(Bodies.Writer bodies, Frame frame) {
    try {
      write(bodies, frame);
      bodies.wire.out.flush();
    } catch (IOException e) {
      bodies.wire.close();
    }
  }

  /**
   * Sends an empty frame if needed, to make the peer acknowledge all earlier frames or to keep an
   * idle connection open.
   */
  synchronized void ping() {
    boolean isDue =
        unacknowledged.isEmpty()
            ? System.nanoTime() - sentAtNanos > node.pingInterval().toNanos()
            : !isPingLast;
    if (isDue) {
      send(Frame.PING);
    }
  }

  /** Opens the connection, and writes frames until it fails. */
  void run() {
    long startNanos = AwakeClock.nanos();
    int attempts = 0;
    boolean hasWarned = false;
    while (true) {
      // Use a plain Socket, because interrupting a sending thread would close a SocketChannel.
      Socket socket = new Socket(Proxy.NO_PROXY);
      Wire wire = null;
      try {
        wire = node.watch(socket);
        open(socket, wire);
        if (hasWarned) {
          LOG.warn("{} has connected to {}", node.name(), address);
        }
        exchange(wire);
        return;
      } catch (IOException | RuntimeException | Error e) {
        Wire.close(socket);
        Duration waited = AwakeClock.since(startNanos);
        boolean isOver = waited.compareTo(node.timeout()) >= 0 || !node.uses(address, this);
        // Retry a possible network outage until the timeout, but a refused or dropped connection
        // only a few times.
        boolean isOutage =
            e instanceof IOException && !(e instanceof ConnectException) && !socket.isConnected();
        if (isOver || (!isOutage && ++attempts == OPENING_ATTEMPTS)) {
          String advice = e instanceof SSLException ? "" : FIREWALLS;
          fail(
              "%s can't connect to %s: %s%s".formatted(node.name(), address, why(wire, e), advice));
          return;
        }
        if (!hasWarned && waited.compareTo(node.pingInterval()) >= 0) {
          hasWarned = true;
          LOG.warn(
              "{} can't connect to {} yet, and tries for {} s in all{}",
              node.name(),
              address,
              node.timeout().toSeconds(),
              FIREWALLS);
        }
        LockSupport.parkNanos(isOutage ? RETRY.toNanos() : 0);
      }
    }
  }

  private void open(Socket socket, Wire wire) throws IOException {
    socket.connect(
        new InetSocketAddress(InetAddress.getByName(address.host()), address.port()),
        CONNECT_MILLIS);
    socket.getOutputStream().write(address.tokenBytes().array());
    if (node.hasTls()) {
      wire.startTlsAsClient(node.engines(), address);
    }
    if (wire.in.readLong() != 0 || wire.in.readInt() != 0) {
      throw new ProtocolException("another program has answered");
    }
  }

  private void exchange(Wire wire) {
    node.start("replies from " + address, () -> guard(wire, () -> readReplies(wire)));
    guard(wire, () -> writeFrames(wire));
  }

  private void guard(Wire wire, Callable<?> loop) {
    try {
      loop.call();
    } catch (Exception | Error e) {
      wire.close();
      fail(
          "the connection from %s to %s has failed: %s"
              .formatted(node.name(), address, why(wire, e)));
    }
  }

  private static String why(@Nullable Wire wire, Throwable e) {
    if (e instanceof SocketTimeoutException || (wire != null && wire.hasTimedOut())) {
      return "no answer within mesh.link.delivery-timeout";
    }
    return e instanceof EOFException ? "the other side has closed it" : e.toString();
  }

  private Void writeFrames(Wire wire) throws IOException, InterruptedException {
    try (Bodies.Writer bodies = new Bodies.Writer(wire, node.sharedMemory())) {
      while (true) {
        if (unwritten.isEmpty()) {
          wire.out.flush();
          onIdle(bodies);
        }
        write(bodies, unwritten.take());
      }
    }
  }

  private synchronized void onIdle(Bodies.Writer bodies) {
    if (failure != null) {
      throw failure;
    }
    idle = unwritten.isEmpty() ? bodies : null;
  }

  private void write(Bodies.Writer bodies, Frame frame) throws IOException {
    DataOutputStream out = bodies.wire.out;
    out.writeLong(frame.receiver());
    out.writeLong(frame.sender());
    out.writeInt(frame.bytes().length);
    bodies.write(Primitive.BYTE, frame.bytes());
    if (frame.elements().isPresent()) {
      Elements elements = frame.elements().get();
      out.writeByte(elements.type().ordinal());
      out.writeInt(elements.count());
      bodies.write(elements.type(), elements.array());
      elements.release();
    } else {
      out.writeByte(Inbound.NO_ELEMENTS);
    }
    node.countSent(frame.length());
  }

  private Void readReplies(Wire wire) throws IOException {
    try (Bodies.Reader responses =
        new Bodies.Reader(wire, node.sharedMemory(), (bytes, isLast) -> {})) {
      long acknowledged = 0;
      while (true) {
        long handled = wire.in.readLong();
        int lengthOrError = wire.in.readInt();
        byte[] response =
            lengthOrError < 0 ? null : (byte[]) Wire.allocate(Primitive.BYTE, lengthOrError);
        responses.read(Primitive.BYTE, response, lengthOrError);
        while (acknowledged < handled) {
          Sent sent = takeOldest();
          if (++acknowledged < handled) {
            sent.response().complete(Connections.NO_BYTES);
          } else if (response != null) {
            sent.response().complete(response);
          } else {
            sent.response().completeExceptionally(error(lengthOrError, sent));
          }
        }
      }
    }
  }

  private synchronized Sent takeOldest() {
    Sent oldest = unacknowledged.remove();
    bytesInFlight -= FRAME_BYTES + (long) oldest.length();
    return oldest;
  }

  private static TransferException error(int lengthOrError, Sent sent) {
    return lengthOrError == Inbound.REFUSED
        ? TransferException.refused()
        : TransferException.tooLarge(lengthOrError < 0 ? sent.length() : lengthOrError);
  }

  /** Fails the frames in flight. The next frame for the address gets a new connection. */
  private void fail(String text) {
    node.forget(address, this);
    TransferException first;
    List<Sent> lost;
    synchronized (this) {
      if (failure == null) {
        failure = new TransferException(TransferException.Kind.DISCONNECTED, text);
      }
      first = failure;
      lost = List.copyOf(unacknowledged);
      unacknowledged.clear();
      unwritten.clear();
      unwritten.add(Frame.PING); // wakes the writer
    }
    lost.forEach(sent -> sent.response().completeExceptionally(first));
  }
}
