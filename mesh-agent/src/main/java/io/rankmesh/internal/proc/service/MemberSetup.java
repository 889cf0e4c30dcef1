package io.rankmesh.internal.proc.service;

import io.rankmesh.service.ServiceSpec;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What a proc gets from its host to run the member of a service.
 *
 * @param prepared empty if the member has to wait for neither a preparation nor memory
 * @param admission completes when the member may start, as in {@link ServiceSpec#admission}
 * @param host receives each change of the member's state
 */
public record MemberSetup<M>(
    ServiceSpec<M> service,
    Optional<PreparedValue> prepared,
    CompletableFuture<?> admission,
    Consumer<State> host) {

  /** Creates the setup of a member that needs no admission. */
  public MemberSetup(
      ServiceSpec<M> service, Optional<PreparedValue> prepared, Consumer<State> host) {
    this(service, prepared, CompletableFuture.completedFuture(null), host);
  }

  /** The state of a member. A quick restart does not change it. */
  public sealed interface State {
    record Loading() implements State {}

    /**
     * The member has started, and handles messages.
     *
     * @param isSettled false for the first seconds, in which an asynchronous start may still fail
     */
    record Serving(boolean isSettled) implements State {}

    /** For a long time, the member has been in one handler, or has answered none of its asks. */
    record Hung(String activity) implements State {}

    /** The member can't start, keeps failing right after its start, or has an unusable value. */
    record Failing(String error) implements State {}

    /**
     * The member should have stopped, but is blocked in the handler that {@code activity}
     * describes.
     */
    record Stuck(String activity) implements State {}
  }
}
