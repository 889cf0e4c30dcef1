/**
 * Akka Management for applications that embed a mesh. Cluster Bootstrap itself needs no code, only
 * settings (docs/how-to/embed.md).
 *
 * <pre>{@code
 * AkkaManagement.get(system).start();
 * ClusterBootstrap.get(system).start();
 * Mesh mesh = Mesh.get(system);
 * }</pre>
 */
package io.rankmesh.bootstrap;
