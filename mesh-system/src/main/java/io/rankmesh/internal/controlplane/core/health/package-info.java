/**
 * Decides whether a world is LIVE, explains why it is not, and evicts it if it does not recover.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.health;

import akka.annotation.InternalApi;
