/** Measures the collectives and the task map of {@code mesh-compute}. */
package io.rankmesh.benchmarks.compute;
