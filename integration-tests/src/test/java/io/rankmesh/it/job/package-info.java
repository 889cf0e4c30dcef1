/** A program with checkpoints, and the tests that kill its driver and its hosts. */
package io.rankmesh.it.job;
