/**
 * Commands that print the state of a mesh and change nothing, such as {@code ps}, {@code logs} and
 * {@code watch}.
 */
@InternalApi
package io.rankmesh.cli.inspect;

import akka.annotation.InternalApi;
