/**
 * The state of a proc's agent: its actors, resources and waiting messages. Plain Java without Akka.
 *
 * <p>Nothing in this package starts or stops actors, or blocks.
 */
@InternalApi
package io.rankmesh.internal.proc.core;

import akka.annotation.InternalApi;
