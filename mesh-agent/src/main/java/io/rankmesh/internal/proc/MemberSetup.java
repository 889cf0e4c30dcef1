package io.rankmesh.internal.proc;

import io.rankmesh.actor.ServiceSpec;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a proc gets from its host to run the member of a service.
 *
 * @param prepared completes when the member can start, with the prepared value if the service has a
 *     preparation. It never fails, because the host repeats a failed preparation.
 * @param preparationError returns why the latest attempt to prepare has failed; thread-safe
 * @param host receives each change of the member's state
 */
public record MemberSetup<M>(
    ServiceSpec<M> service,
    CompletableFuture<Optional<?>> prepared,
    Supplier<Optional<String>> preparationError,
    Consumer<State> host) {

  /** Creates the setup for a service without a preparation. */
  public MemberSetup(ServiceSpec<M> service, Consumer<State> host) {
    this(service, CompletableFuture.completedFuture(Optional.empty()), Optional::empty, host);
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

    /** The member can't start, or keeps failing right after its start. */
    record Failing(String error) implements State {}

    /**
     * The member should have stopped, but is blocked in the handler that {@code activity}
     * describes.
     */
    record Stuck(String activity) implements State {}
  }
}
