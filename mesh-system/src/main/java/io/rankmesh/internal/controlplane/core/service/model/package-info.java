/**
 * The cluster as the allocator sees it: a {@code Snapshot}, and a graph of objects that adds the
 * decisions of one plan to it. These classes decide nothing.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.service.model;

import akka.annotation.InternalApi;
