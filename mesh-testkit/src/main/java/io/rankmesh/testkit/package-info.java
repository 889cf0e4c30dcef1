/**
 * Tests of applications that use a mesh: a mesh in the JVM of the test, ranks without a mesh, and
 * SystemActor and ProcAgent in Akka's {@code ActorTestKit}.
 */
package io.rankmesh.testkit;
