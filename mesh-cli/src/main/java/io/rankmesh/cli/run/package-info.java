/**
 * {@code mesh run} and {@code mesh demo}: run a program on a mesh, and start a local mesh for it if
 * necessary.
 */
@InternalApi
package io.rankmesh.cli.run;

import akka.annotation.InternalApi;
