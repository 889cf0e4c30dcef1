package io.rankmesh.internal.compute.transport;

import akka.remote.artery.tcp.SSLEngineProvider;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.time.AwakeClock;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import scala.Option;
import tlschannel.ClientTlsChannel;
import tlschannel.HeapBufferAllocator;
import tlschannel.ServerTlsChannel;
import tlschannel.TlsChannel;
import tlschannel.TlsChannelBuilder;

/**
 * Wraps a blocking socket in an input and an output stream, with an idle timeout. One thread may
 * read while another writes.
 */
final class Wire {
  /** The largest single read or write. The JDK keeps a native buffer of that size. */
  static final int CHUNK_BYTES = 128 << 10;

  private static final int BUFFER_BYTES = 32 << 10;

  /**
   * The largest frame or response that this node accepts. The heap must hold both its bytes and the
   * deserialized value.
   */
  private static final long LARGEST_BYTES = Runtime.getRuntime().maxMemory() / 2;

  final DataInputStream in = new DataInputStream(new BufferedInputStream(new In(), BUFFER_BYTES));
  final DataOutputStream out =
      new DataOutputStream(new BufferedOutputStream(new Out(), BUFFER_BYTES));

  private final Socket socket;
  private final long patienceNanos;
  private ByteChannel channel;
  private volatile long deadlineNanos;
  private volatile boolean hasTimedOut;

  /**
   * Wraps a socket.
   *
   * @param opening time for the connection and its handshake
   * @param patience how long the peer may be silent after that
   */
  Wire(Socket socket, Duration opening, Duration patience) throws IOException {
    this.socket = socket;
    this.channel = new Plain();
    this.patienceNanos = patience.toNanos();
    this.deadlineNanos = AwakeClock.nanos() + opening.toNanos();
    socket.setTcpNoDelay(true);
  }

  void startTlsAsClient(SSLEngineProvider engines, DataAddress to) throws IOException {
    SSLEngine engine = engines.createClientSSLEngine(to.host(), to.port());
    handshake(withBuffers(ClientTlsChannel.newBuilder(channel, engine)).build());
    requireVerified(engines.verifyClientSession(to.host(), engine.getSession()));
  }

  void startTlsAsServer(SSLEngineProvider engines, DataAddress own) throws IOException {
    SSLEngine engine = engines.createServerSSLEngine(own.host(), own.port());
    try {
      handshake(
          withBuffers(
                  ServerTlsChannel.newBuilder(channel, SSLContext.getInstance("TLS"))
                      .withEngineFactory(_ -> engine))
              .build());
    } catch (NoSuchAlgorithmException e) {
      throw new SSLException(e);
    }
    requireVerified(engines.verifyServerSession(own.host(), engine.getSession()));
  }

  private static <B extends TlsChannelBuilder<B>> B withBuffers(B builder) {
    return builder
        .withEncryptedBufferAllocator(new HeapBufferAllocator())
        .withReleaseBuffers(false);
  }

  private void handshake(TlsChannel tls) throws IOException {
    tls.handshake();
    channel = tls;
  }

  private static void requireVerified(Option<Throwable> objection) throws SSLException {
    if (objection.isDefined()) {
      throw new SSLException(objection.get());
    }
  }

  /**
   * Allocates the array for an incoming frame or response. Returns null if the heap has no room.
   */
  static @Nullable Object allocate(Primitive type, int length) {
    try {
      return (long) length * type.bytes() > LARGEST_BYTES ? null : ArrayPool.acquire(type, length);
    } catch (OutOfMemoryError e) {
      return null;
    }
  }

  /** Returns whether the peer has an address of this machine, and so may share memory with it. */
  boolean isLocal() {
    InetAddress peer = socket.getInetAddress();
    return peer.isLoopbackAddress() || peer.equals(socket.getLocalAddress());
  }

  /** Restarts the idle timeout, because the peer has sent or taken data. */
  void onProgress() {
    deadlineNanos = AwakeClock.nanos() + patienceNanos;
  }

  /**
   * Closes the socket if the peer has been silent past the deadline, which ends blocked reads and
   * writes. Returns whether the socket is closed.
   */
  boolean closeIfSilent() {
    if (AwakeClock.nanos() - deadlineNanos > 0) {
      hasTimedOut = true;
      close();
    }
    return socket.isClosed();
  }

  boolean hasTimedOut() {
    return hasTimedOut;
  }

  /**
   * Closes the socket without a TLS alert, which could block. The peer detects a truncated frame by
   * its length.
   */
  void close() {
    close(socket);
  }

  static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // Ignore the error, because the socket is closed anyway.
    }
  }

  private final class In extends InputStream {
    @Override
    public int read() {
      throw new UnsupportedOperationException("the buffer reads arrays");
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int read = channel.read(ByteBuffer.wrap(bytes, offset, Math.min(length, CHUNK_BYTES)));
      onProgress();
      return read;
    }
  }

  private final class Out extends OutputStream {
    @Override
    public void write(int octet) {
      throw new UnsupportedOperationException("the buffer writes arrays");
    }

    /**
     * Writes in chunks, and restarts the idle timeout between them. A single chunk does not restart
     * it, because the kernel may buffer that even if the peer is gone.
     */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      int done = 0;
      while (done < length) {
        done +=
            channel.write(
                ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, CHUNK_BYTES)));
        if (done < length) {
          onProgress();
        }
      }
    }
  }

  /**
   * Adapts the socket to the ByteChannel that the tls-channel library needs. Reading ahead saves a
   * system call for each TLS record.
   */
  private final class Plain implements ByteChannel {
    private @Nullable InputStream source;

    @Override
    public int read(ByteBuffer into) throws IOException {
      if (source == null) {
        source = new BufferedInputStream(socket.getInputStream(), 2 * BUFFER_BYTES);
      }
      int read = source.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
      into.position(into.position() + Math.max(0, read));
      return read;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      int length = from.remaining();
      socket.getOutputStream().write(from.array(), from.arrayOffset() + from.position(), length);
      from.position(from.limit());
      return length;
    }

    @Override
    public boolean isOpen() {
      return !socket.isClosed();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
