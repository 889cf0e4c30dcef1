/**
 * Akka Management for applications that embed a mesh. Cluster Bootstrap itself needs no code, only
 * settings (docs/how-to/embed.md).
 */
package io.rankmesh.bootstrap;
