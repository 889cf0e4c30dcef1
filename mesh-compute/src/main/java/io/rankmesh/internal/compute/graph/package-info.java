/** The serialization of functions, values and checkpoints. Nothing here is bound in Akka. */
package io.rankmesh.internal.compute.graph;
