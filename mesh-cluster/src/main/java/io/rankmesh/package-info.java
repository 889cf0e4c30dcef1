/**
 * The API for applications.
 *
 * <p>This example starts two ranks, spawns on each the example actor of package {@link
 * io.rankmesh.actor}, and gathers their replies:
 *
 * <pre>{@code
 * WorldSpec spec = WorldSpec.named("hello").withShape("slot=2").withProcsPerHost(2);
 * World world = mesh.createWorld(spec).join();
 * ActorMesh<Greet> greeters = world.spawn("greeter", GREETER, new Params("Hello")).join();
 * Gathered<String> replies = greeters.ask(String.class, Greet::new).gather().join();
 * world.stop().join();
 * }</pre>
 *
 * <p>{@link io.rankmesh.Mesh} is the entry point: {@code connect} for a standalone program, {@code
 * get} for a node of an Akka cluster, {@code attach} for an ActorSystem outside the cluster.
 *
 * <ul>
 *   <li>{@link io.rankmesh.Mesh#service} declares actors that the mesh keeps running on the nodes
 *       of an application, and returns their {@link io.rankmesh.ActorMesh}.
 *   <li>{@link io.rankmesh.Mesh#createWorld} starts the procs that a {@link io.rankmesh.WorldSpec}
 *       describes, and returns a {@link io.rankmesh.World}.
 *   <li>{@link io.rankmesh.World#spawn} starts an actor on every rank, and returns an {@link
 *       io.rankmesh.ActorMesh}.
 *   <li>{@link io.rankmesh.ActorMesh#cast} sends a message to all members. {@link
 *       io.rankmesh.ActorMesh#ask} creates an {@link io.rankmesh.Ask} whose replies can be
 *       gathered, reduced or streamed.
 *   <li>{@link io.rankmesh.Ownership} determines what happens when a member fails.
 *   <li>{@link io.rankmesh.MeshAdmin} operates the mesh: output, restarts and drains.
 * </ul>
 */
package io.rankmesh;
