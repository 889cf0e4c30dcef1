/**
 * The metrics of a mesh as a Micrometer binder, {@link io.rankmesh.metrics.MeshMetrics}. This
 * package knows nothing of HTTP or of a particular monitoring system.
 */
package io.rankmesh.metrics;
