/**
 * The API for actors that run on ranks: actor types, the actor's position in its world, and
 * messages by name.
 *
 * <pre>{@code
 * record Params(String salutation) implements MeshSerializable {}
 *
 * record Greet(ActorRef<String> replyTo) implements MeshSerializable {}
 *
 * static final ActorType<Greet, Params> GREETER =
 *     ActorType.of(
 *         "greeter",
 *         Greet.class,
 *         Params.class,
 *         (spawn, params) ->
 *             Behaviors.receiveMessage(greet -> {
 *               greet.replyTo().tell(params.salutation() + " from rank " + spawn.rank());
 *               return Behaviors.same();
 *             }));
 * }</pre>
 */
package io.rankmesh.actor;
