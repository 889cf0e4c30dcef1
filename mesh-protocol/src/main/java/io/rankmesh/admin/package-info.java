/**
 * The state of a mesh, for tools: snapshots, events, reports from hosts and procs, links and
 * output.
 *
 * <p>{@code io.rankmesh.Mesh} returns these types. They are immutable.
 */
package io.rankmesh.admin;
