/** An example: a chain of actors that spawn each other on the ranks of a world. */
package io.rankmesh.examples.sieve;
