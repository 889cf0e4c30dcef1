/**
 * The API for actors that run on ranks: actor types, the actor's position in its world, and
 * messages by name.
 */
package io.rankmesh.actor;
