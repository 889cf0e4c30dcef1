package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.topology.ActorId;

/**
 * An actor's report of the collectives that it has entered, and of the other members that it is
 * waiting for.
 */
@JsonTypeName("actor-progress")
public record ActorProgress(ActorId actor, PeerProgress progress) {}
