/** An application that stays connected to a mesh, and lists its worlds on request. */
package io.rankmesh.it.listing;
