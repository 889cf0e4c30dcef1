/**
 * Finds the failure that caused the others in a world. Only the control plane runs this analysis;
 * all others read its result from events and snapshots. Plain Java without Akka.
 */
@InternalApi
package io.rankmesh.internal.rootcause;

import akka.annotation.InternalApi;
