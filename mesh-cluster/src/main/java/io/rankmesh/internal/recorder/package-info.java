/**
 * Keeps the history of existing and finished worlds on each control plane node. Nothing here may
 * affect a world.
 */
@InternalApi
package io.rankmesh.internal.recorder;

import akka.annotation.InternalApi;
