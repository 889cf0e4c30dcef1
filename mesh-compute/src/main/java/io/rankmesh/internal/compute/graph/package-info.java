/**
 * The serialization of functions, values and checkpoints. None of it is registered as an Akka
 * serializer.
 */
@InternalApi
package io.rankmesh.internal.compute.graph;

import akka.annotation.InternalApi;
