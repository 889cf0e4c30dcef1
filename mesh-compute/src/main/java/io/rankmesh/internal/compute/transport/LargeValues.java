package io.rankmesh.internal.compute.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.time.AwakeClock;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Keeps large values out of actor messages. A message carries a reference instead, and its receiver
 * fetches the value over a direct connection. Values are the bytes of {@code GraphCodec}.
 */
public final class LargeValues {
  /** Values up to this size stay in the message, which saves a round trip. */
  public static final int INLINE_BYTES = 64 << 10;

  /**
   * Marks a byte array as a reference to a large value; no serialized value starts with this byte.
   * The value's id and its node's address follow.
   */
  private static final byte REFERENCE = -1;

  private static final int HEADER_BYTES = 1 + Long.BYTES;
  private static final int MAX_FETCHES = 3;
  private static final Cleaner CLEANER = Cleaner.create();

  private LargeValues() {}

  /**
   * Returns the bytes to put in a message: the value itself if it is small, or else a reference for
   * {@link #fetch}. The reference is valid until {@code value} is garbage collected.
   *
   * @throws io.rankmesh.MeshException if the node can't open its port
   */
  public static byte[] offer(ActorSystem<?> system, byte[] value) {
    if (value.length <= INLINE_BYTES) {
      return value;
    }
    Connections node = Connections.get(system);
    byte[] address = node.address().getBytes(UTF_8);
    WeakReference<byte[]> kept = new WeakReference<>(value);
    long id = node.register((sender, request, elements) -> kept.get());
    // The value may be reachable from the Connections. If the cleaner held those strongly, neither
    // could ever be garbage collected.
    WeakReference<Connections> owner = new WeakReference<>(node);
    CLEANER.register(
        value, () -> Optional.ofNullable(owner.get()).ifPresent(it -> it.unregister(id)));
    return ByteBuffer.allocate(HEADER_BYTES + address.length)
        .put(REFERENCE)
        .putLong(id)
        .put(address)
        .array();
  }

  public static boolean isReference(byte[] offered) {
    return offered.length > HEADER_BYTES && offered[0] == REFERENCE;
  }

  /**
   * Downloads the value behind a reference from {@link #offer}, or returns a small value as it is.
   * Completes like {@link Connections#send}, but tries again on a new connection after a reset.
   */
  public static CompletableFuture<byte[]> fetch(ActorSystem<?> system, byte[] offered) {
    if (!isReference(offered)) {
      return CompletableFuture.completedFuture(offered);
    }
    String address = new String(offered, HEADER_BYTES, offered.length - HEADER_BYTES, UTF_8);
    long id = ByteBuffer.wrap(offered).getLong(1);
    CompletableFuture<byte[]> value = new CompletableFuture<>();
    fetch(Connections.get(system), address, id, MAX_FETCHES, value);
    return value;
  }

  /**
   * Fetches a value, with up to {@code tries} attempts if the connection fails. A timeout is not
   * retried, because it has used up {@code mesh.link.delivery-timeout}.
   */
  private static void fetch(
      Connections node, String address, long id, int tries, CompletableFuture<byte[]> value) {
    long sinceNanos = AwakeClock.nanos();
    node.send(address, id, 0, Connections.NO_BYTES)
        .whenComplete((bytes, failure) -> {
          if (failure == null) {
            value.complete(bytes);
          } else if (tries > 1
              && ((TransferException) failure).kind() == TransferException.Kind.DISCONNECTED
              && AwakeClock.since(sinceNanos).compareTo(node.timeout()) < 0) {
            fetch(node, address, id, tries - 1, value);
          } else {
            value.completeExceptionally(failure);
          }
        });
  }

  /** Waits for the result of {@link #fetch}, and throws its {@link TransferException}. */
  public static byte[] await(CompletableFuture<byte[]> fetched) throws InterruptedException {
    try {
      return fetched.get();
    } catch (ExecutionException e) {
      throw (TransferException) requireNonNull(e.getCause());
    }
  }
}
