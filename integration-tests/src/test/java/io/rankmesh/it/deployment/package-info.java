/** The ways to deploy a mesh: as a dependency, embedded, with discovery, and on Kubernetes. */
package io.rankmesh.it.deployment;
