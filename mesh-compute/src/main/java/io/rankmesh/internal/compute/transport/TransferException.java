package io.rankmesh.internal.compute.transport;

/**
 * Thrown when data sent over a direct connection between nodes, or the response to it, has not
 * arrived.
 */
public final class TransferException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Kind kind;

  /** Why a transfer has failed. */
  public enum Kind {
    /** The connection has failed, or could not be opened. The frame may have arrived. */
    DISCONNECTED,
    /** The node has no such receiver, or the receiver has refused the frame. */
    REFUSED,
    /** The bytes do not fit into the heap, so another try would fail too. */
    TOO_LARGE
  }

  TransferException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public static TransferException refused() {
    return new TransferException(Kind.REFUSED, "its node no longer has the data or its receiver");
  }

  static TransferException tooLarge(long bytes) {
    return new TransferException(
        Kind.TOO_LARGE,
        "its %s bytes do not fit into the receiver's heap; raise the receiver's -Xmx"
            .formatted(bytes));
  }

  public Kind kind() {
    return kind;
  }
}
