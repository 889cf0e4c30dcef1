/**
 * Benchmarks of the time that a mesh needs to start a world, to detect a failure and to recover
 * from it. The nodes are started with {@code ./mesh}, so the working directory must be the
 * checkout.
 */
package io.rankmesh.benchmarks.lifecycle;
