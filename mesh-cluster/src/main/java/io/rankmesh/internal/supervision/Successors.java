package io.rankmesh.internal.supervision;

import akka.Done;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshException;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.Restarting;
import io.rankmesh.internal.ask.ProcStoppingException;
import io.rankmesh.internal.cast.Initialization;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Runs the owner's initializers for each successor. Used by the supervisor's thread only. */
public final class Successors {

  private final List<Initializer> initializers = new ArrayList<>();
  private final Duration timeout;

  /** Sends a successor the state that it needs before any other message. Must not block. */
  public interface Initializer {
    /** Returns a stage that completes when nothing more will be sent. */
    CompletionStage<?> initialize(MemberReplacement replacement, Initialization initialization);
  }

  /** Creates the successors of a mesh; {@code timeout} limits each initialization. */
  Successors(Duration timeout) {
    this.timeout = timeout;
  }

  void add(Initializer initializer) {
    initializers.add(initializer);
  }

  /**
   * Completes when all initializers have finished and the successor has begun to handle their
   * messages. Fails with the reason otherwise.
   */
  CompletableFuture<Done> initialize(MemberReplacement replacement, Initialization initialization) {
    CompletableFuture<Optional<String>> error = new CompletableFuture<>();
    List<CompletableFuture<?>> stages = new ArrayList<>();
    initialization.run(
        () -> initializers.forEach(one -> stages.add(start(one, replacement, initialization))));
    CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
        .thenCompose(finished -> initialization.end())
        .whenComplete(
            (done, failure) -> error.complete(Optional.ofNullable(failure).map(Successors::text)));
    String late =
        "it did not finish within %s ms, the limit of mesh.client.advanced.spawn-timeout"
            .formatted(timeout.toMillis());
    AwakeClock.after(timeout).thenRun(() -> error.complete(Optional.of(late)));
    return error.thenApply(why -> finish(initialization, why));
  }

  private static CompletableFuture<?> start(
      Initializer initializer, MemberReplacement replacement, Initialization initialization) {
    try {
      return initializer.initialize(replacement, initialization).toCompletableFuture();
    } catch (Throwable e) { // Kotlin and Scala also throw checked exceptions
      return CompletableFuture.failedFuture(e);
    }
  }

  private static String text(Throwable failure) {
    return (failure instanceof CompletionException ? failure.getCause() : failure).toString();
  }

  private static Done finish(Initialization initialization, Optional<String> error) {
    initialization.end();
    Optional<UndeliverableReason> returned = initialization.failure();
    if (returned.filter(Restarting.class::isInstance).isPresent()) {
      throw new MeshException("its initialization was returned", new ProcStoppingException());
    }
    Optional<String> why =
        returned.map(reason -> "a message was returned: " + reason).or(() -> error);
    if (why.isPresent()) {
      throw new MeshException("its initialization has failed: " + why.get());
    }
    return Done.getInstance();
  }
}
