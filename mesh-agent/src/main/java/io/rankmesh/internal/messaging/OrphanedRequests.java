package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import java.time.Duration;
import java.util.List;

/**
 * The requests that the member of a service had begun when another message made it fail. Work that
 * it has handed to other threads may still answer them. Thread-safe.
 */
public final class OrphanedRequests {
  private static final FailureCause NO_REPLY =
      new FailureCause.ActorTerminated(
          "has failed before it replied, possibly because of another message; its node has logged the exception");

  private final List<Request> requests;
  private final Duration longestDuration;

  /**
   * @param longestDuration the longest time that the member has lately taken for a request
   */
  OrphanedRequests(List<Request> requests, Duration longestDuration) {
    this.requests = requests;
    this.longestDuration = longestDuration;
  }

  /** Returns the time after which their work has probably ended; never zero. */
  public Duration expectedTime() {
    return longestDuration.multipliedBy(2).plusMillis(1);
  }

  /**
   * Stops counting them as ongoing asks. Those whose results were to return to the failed actor get
   * no reply, and would hold up its successor.
   */
  public void freePlaces() {
    requests.forEach(Request::freePlace);
  }

  public boolean isAnyOpen() {
    return requests.stream().anyMatch(Request::isOpen);
  }

  /**
   * Fails those without a reply. The cause omits the exception, which may quote another request.
   */
  public void fail() {
    requests.forEach(request -> request.fail(NO_REPLY));
  }
}
