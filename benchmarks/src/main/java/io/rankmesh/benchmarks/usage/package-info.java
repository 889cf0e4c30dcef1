/** Measures what the sampling of resource usage costs a busy job. */
package io.rankmesh.benchmarks.usage;
