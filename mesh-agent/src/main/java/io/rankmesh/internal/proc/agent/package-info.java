/**
 * The handlers of ProcAgent: joining the control plane, requests to spawn and stop actors, failure
 * reports, and the stop of the proc.
 */
@InternalApi
package io.rankmesh.internal.proc.agent;

import akka.annotation.InternalApi;
