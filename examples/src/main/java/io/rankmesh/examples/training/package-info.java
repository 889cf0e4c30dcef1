/** An example: data-parallel training that resumes from checkpoints. */
package io.rankmesh.examples.training;
