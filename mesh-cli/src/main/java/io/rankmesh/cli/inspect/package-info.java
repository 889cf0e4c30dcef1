/**
 * Commands that print the state of a mesh and change nothing, such as {@code ps}, {@code logs} and
 * {@code watch}.
 */
package io.rankmesh.cli.inspect;
