/**
 * The state that all decisions of the control plane share, and the effects that they emit. No
 * policy.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.state;

import akka.annotation.InternalApi;
