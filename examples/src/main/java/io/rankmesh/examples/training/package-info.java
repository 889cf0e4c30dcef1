/** An example: the training of a sharded model, which resumes on any number of ranks. */
package io.rankmesh.examples.training;
