/** Stores the state of the control plane on its nodes, in memory and optionally on disk. */
@InternalApi
package io.rankmesh.internal.store;

import akka.annotation.InternalApi;
