package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.Status;
import io.rankmesh.topology.ActorId;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a live or terminated actor, as its proc reports it.
 *
 * @param activity set when the actor takes a long time to handle a message: which message, for how
 *     long, and the position in its code
 * @param children set when the actor has live children
 */
@ApiMayChange
@JsonTypeName("actor-info")
public record ActorInfo(
    ActorId actor,
    String actorType,
    Status status,
    Optional<String> activity,
    Optional<ActorChildren> children,
    Instant asOf) {}
