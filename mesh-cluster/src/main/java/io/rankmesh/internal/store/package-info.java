/**
 * Stores the state of the control plane on a majority of its nodes, in memory and optionally on
 * disk.
 */
package io.rankmesh.internal.store;
