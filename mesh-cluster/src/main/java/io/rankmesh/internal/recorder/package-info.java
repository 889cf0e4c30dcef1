/**
 * Keeps the history of existing and finished worlds on each control plane node. Nothing here may
 * affect a world.
 */
package io.rankmesh.internal.recorder;
