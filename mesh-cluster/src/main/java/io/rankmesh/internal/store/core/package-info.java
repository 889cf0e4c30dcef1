/**
 * The protocol with which the control plane's nodes replicate their store
 * (docs/adr/replicated-state.md). Plain Java without threads, clocks or I/O. Not thread-safe.
 */
@InternalApi
package io.rankmesh.internal.store.core;

import akka.annotation.InternalApi;
