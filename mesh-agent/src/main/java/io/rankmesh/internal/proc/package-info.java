/**
 * The agent of one rank. This package has what its parts share: the setup, the settings and the
 * commands.
 *
 * <p>{@code agent} handles the requests, {@code lifecycle} runs the user's actors, {@code
 * addressing} routes messages by name, and {@code inspection} reads stacks. {@code core} contains
 * the decisions, without Akka.
 */
@InternalApi
package io.rankmesh.internal.proc;

import akka.annotation.InternalApi;
