/** The serialization of functions, values and checkpoints. Nothing here is bound in Akka. */
@InternalApi
package io.rankmesh.internal.compute.graph;

import akka.annotation.InternalApi;
