/**
 * Stores the state of the control plane on a majority of its nodes, with Akka Distributed Data and
 * optionally on disk.
 */
package io.rankmesh.internal.store;
