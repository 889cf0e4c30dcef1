/**
 * Support for testing applications that use a mesh: a mesh in the test's JVM, an actor mesh without
 * a cluster, and a rank without a mesh. {@code TestSystemActor} and {@code TestProcAgent} are in
 * the packages of their actors, which this module brings along.
 *
 * <p>A test in a class with {@link io.rankmesh.testkit.MeshTest} gets a mesh as a parameter:
 *
 * <pre>{@code
 * @Test
 * void greetsFromEveryRank(TestMesh mesh) {
 *   World world = mesh.world("slot=2");
 *   ActorMesh<Greet> greeters = world.spawn("greeter", GREETER, new Params("Hi")).join();
 *
 *   Gathered<String> replies = greeters.ask(String.class, Greet::new).gather().join();
 *
 *   assertEquals(List.of("Hi from rank 0", "Hi from rank 1"), replies.valuesOrThrow().values());
 * }
 * }</pre>
 */
package io.rankmesh.testkit;
