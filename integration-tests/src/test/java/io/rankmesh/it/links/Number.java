package io.rankmesh.it.links;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.chaos.workload.Blob;

/** One of the numbered messages of a trial. */
record Number(int value, Blob filler) implements MeshSerializable {}
