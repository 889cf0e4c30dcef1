/**
 * Benchmarks that compare the mesh with plain Akka, and benchmarks of the control plane in large
 * worlds.
 *
 * <p>They are started by hand. docs/reference/performance.md lists the commands and the results.
 */
package io.rankmesh.benchmarks;
