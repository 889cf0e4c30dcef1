/** An example: data-parallel training with {@code allReduce} and slices. */
package io.rankmesh.examples.training;
