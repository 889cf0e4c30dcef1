/**
 * The messages that a proc's agent receives, and its replies: lifecycle, spawning, resources,
 * supervision events, addresses and introspection.
 *
 * <pre>{@code
 * TestProcAgent agent = TestProcAgent.spawn(kit, GREETER);
 * agent.spawnActor("greeter", GREETER, new Params("Hello"));
 * TestProbe<ResourceState> caller = kit.createTestProbe();
 * agent.ref().tell(new GetState(new ResourceName("greeter"), caller.ref()));
 * Status status = caller.receiveMessage().status(); // Running
 * }</pre>
 *
 * <p>{@link io.rankmesh.protocol.proc.ProcMessage} is the supertype of all messages that an agent
 * handles.
 */
@ApiMayChange
package io.rankmesh.protocol.proc;

import akka.annotation.ApiMayChange;
