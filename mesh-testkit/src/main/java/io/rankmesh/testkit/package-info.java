/**
 * Support for testing applications that use a mesh: a mesh in the test's JVM, a rank without a
 * mesh, and fixtures that run SystemActor and ProcAgent in Akka's {@code ActorTestKit}.
 */
package io.rankmesh.testkit;
