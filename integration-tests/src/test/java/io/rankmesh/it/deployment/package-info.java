/**
 * The ways to deploy a mesh: as a dependency, embedded, with discovery, on Kubernetes, and by a
 * rolling upgrade.
 */
package io.rankmesh.it.deployment;
