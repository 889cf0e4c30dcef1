/** The algorithms of the collectives, and the matching of the messages between ranks. */
package io.rankmesh.internal.compute.collective;
