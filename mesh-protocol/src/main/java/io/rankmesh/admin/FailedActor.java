package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ActorId;
import java.time.Instant;

/**
 * An actor that has failed.
 *
 * @param cause the root cause of the exception, in one line
 * @param at time of the failure on the proc's clock. An actor of the same name that was started
 *     later is a different actor.
 */
@ApiMayChange
@JsonTypeName("failed-actor")
public record FailedActor(ActorId actor, String cause, Instant at) {
  /**
   * Returns text such as {@code train[3].trainer[0] failed: java.lang.IllegalStateException: on
   * fire}.
   */
  @Override
  public String toString() {
    return actor + " failed: " + cause;
  }
}
