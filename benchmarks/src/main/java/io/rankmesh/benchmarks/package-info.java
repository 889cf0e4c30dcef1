/**
 * The benchmarks behind docs/reference/performance.md, which lists the commands and the results.
 * {@code scripts/benchmark} runs them.
 */
package io.rankmesh.benchmarks;
