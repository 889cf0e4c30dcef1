/**
 * The metrics of a mesh as a Micrometer binder, {@link io.rankmesh.metrics.MeshMetrics}. This
 * package knows nothing of HTTP or of a particular monitoring system.
 *
 * <pre>{@code
 * MeshMetrics metrics = MeshMetrics.polling(Mesh.get(system), Duration.ofSeconds(15));
 * metrics.bindTo(registry);
 * }</pre>
 */
package io.rankmesh.metrics;
