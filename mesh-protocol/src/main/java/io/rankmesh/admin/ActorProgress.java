package io.rankmesh.admin;

import io.rankmesh.actor.PeerProgress;
import io.rankmesh.topology.ActorId;

/** One report of an actor on its collectives, and on the peers that it waits for. */
public record ActorProgress(ActorId actor, PeerProgress progress) {}
