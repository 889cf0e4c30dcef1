/** Runs one function on all ranks, and again after the loss of a rank. */
package io.rankmesh.internal.compute.job;
