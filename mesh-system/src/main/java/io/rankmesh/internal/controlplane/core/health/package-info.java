/**
 * Decides whether a world is LIVE, explains why it is not, and evicts it if it does not recover.
 */
package io.rankmesh.internal.controlplane.core.health;
