/**
 * Writes the output of ranks to the command's stdout and stderr, or to files. Handles bytes, and
 * never decodes them. Contains no command, and does not talk to a mesh.
 */
@InternalApi
package io.rankmesh.cli.output;

import akka.annotation.InternalApi;
