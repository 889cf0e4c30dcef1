/** Commands that change worlds, ranks and actors: {@code world}, {@code rank} and {@code actor}. */
@InternalApi
package io.rankmesh.cli.world;

import akka.annotation.InternalApi;
