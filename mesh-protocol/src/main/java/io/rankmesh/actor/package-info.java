/**
 * The API for actors that run on ranks: actor types, the actor's position in its world, messages by
 * name, and reducers of replies.
 */
package io.rankmesh.actor;
