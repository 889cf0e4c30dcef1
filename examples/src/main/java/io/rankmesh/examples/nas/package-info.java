/**
 * Examples: two kernels of "The NAS Parallel Benchmarks" (Bailey et al., NASA report RNR-94-007,
 * 1994), for any number of ranks.
 */
package io.rankmesh.examples.nas;
