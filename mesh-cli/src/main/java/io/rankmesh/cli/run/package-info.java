/**
 * {@code mesh run} and {@code mesh demo}: run a program on a mesh, and start a local mesh for it if
 * necessary.
 */
package io.rankmesh.cli.run;
