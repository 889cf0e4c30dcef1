/**
 * The control plane: {@link io.rankmesh.system.SystemActor}, the port of hyperactor's {@code
 * system_actor.rs}. Start reading here. Its parts are in {@code internal.controlplane}.
 *
 * <p>Not API: applications use {@code Mesh}, and tests use the test kit.
 *
 * <p>The behaviour tests, such as {@code SystemActorTest}, are in mesh-testkit. They use its {@code
 * TestSystemActor}, which depends on this module.
 */
@ApiMayChange
package io.rankmesh.system;

import akka.annotation.ApiMayChange;
