/** A driver that takes over from its previous run, and the test that kills it. */
package io.rankmesh.it.takeover;
