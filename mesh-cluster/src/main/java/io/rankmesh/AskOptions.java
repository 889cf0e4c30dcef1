package io.rankmesh;

import io.rankmesh.internal.ask.AskTimeout;
import java.time.Duration;
import java.util.Optional;

/** What the caller has chosen for an {@link Ask}. An empty timeout stands for its default. */
record AskOptions(
    Optional<AskTimeout> timeout,
    Optional<AskTimeout> idleTimeout,
    boolean isReplicaRead,
    Optional<Session> session) {

  static final AskOptions DEFAULTS =
      new AskOptions(Optional.empty(), Optional.empty(), false, Optional.empty());

  AskOptions withTimeout(Duration total) {
    return new AskOptions(
        Optional.of(AskTimeout.fixed(total)), idleTimeout, isReplicaRead, session);
  }

  AskOptions withIdleTimeout(Duration idle) {
    return new AskOptions(timeout, Optional.of(AskTimeout.fixed(idle)), isReplicaRead, session);
  }

  AskOptions asReplicaRead() {
    return new AskOptions(timeout, idleTimeout, true, session);
  }

  AskOptions in(Session other) {
    return new AskOptions(timeout, idleTimeout, isReplicaRead, Optional.of(other));
  }
}
