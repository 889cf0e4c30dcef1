/**
 * Finds the failure that caused the others in a world. The control plane, the client and the tools
 * share this analysis. Plain Java without Akka.
 */
package io.rankmesh.rootcause;
