/**
 * Benchmarks of moving data to and from JVM procs: the round trips of small and large requests, the
 * traffic under overload, and the memory for a large message. They use only the public API.
 */
package io.rankmesh.benchmarks.data;
