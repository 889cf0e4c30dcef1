/**
 * The entry point of the {@code mesh} command. Subcommands are in subpackages, by purpose. This
 * module is for people and scripts; libraries do not depend on it.
 */
@InternalApi
package io.rankmesh.cli;

import akka.annotation.InternalApi;
