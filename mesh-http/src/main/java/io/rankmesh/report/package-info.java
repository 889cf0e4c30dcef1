/**
 * Reports on the state of a mesh, as text for people and as JSON for programs. Knows nothing of
 * HTTP.
 */
package io.rankmesh.report;
