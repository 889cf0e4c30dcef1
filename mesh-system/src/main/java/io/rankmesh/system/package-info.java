/**
 * The control plane: {@link io.rankmesh.system.SystemActor}, the port of hyperactor's {@code
 * system_actor.rs}. Start reading here. Its parts are in {@code internal.controlplane}.
 *
 * <p>Not API: applications use {@code Mesh}, and tests use the test kit.
 */
@ApiMayChange
package io.rankmesh.system;

import akka.annotation.ApiMayChange;
