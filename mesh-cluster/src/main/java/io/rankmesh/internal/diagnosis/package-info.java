/**
 * The client side of diagnosis: inspects procs and hosts, streams the output of ranks, and writes
 * the event journal.
 */
package io.rankmesh.internal.diagnosis;
