package io.rankmesh.compute;

import org.jspecify.annotations.Nullable;

/**
 * The failure of a job or a communicator: a rank has thrown an exception, was lost, has returned
 * while others were waiting for it, or has made a call that does not match theirs. The message
 * names the rank and the reason. If the rank threw, the cause is a {@link RemoteException}.
 */
public final class RankException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int rank;

  /**
   * Creates the failure of a rank.
   *
   * @param cause null unless the rank has thrown an exception
   */
  public RankException(String message, int rank, @Nullable RemoteException cause) {
    super(message, cause);
    this.rank = rank;
  }

  /** Returns the rank at fault, as numbered in its world. */
  public int rank() {
    return rank;
  }
}
