/**
 * The control plane: {@link io.rankmesh.system.SystemActor}, the port of hyperactor's {@code
 * system_actor.rs}. Start reading here. Its parts are in {@code internal.controlplane}.
 *
 * <p>Applications use {@code Mesh} instead of this actor. Tests run it with {@link
 * io.rankmesh.system.TestSystemActor}, as {@code SystemActorTest} does.
 */
@ApiMayChange
package io.rankmesh.system;

import akka.annotation.ApiMayChange;
