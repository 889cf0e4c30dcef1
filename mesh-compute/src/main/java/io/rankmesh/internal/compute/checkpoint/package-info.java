/** The checkpoints of jobs, and the stored results of maps. */
package io.rankmesh.internal.compute.checkpoint;
