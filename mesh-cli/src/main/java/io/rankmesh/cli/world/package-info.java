/** Commands that change worlds, ranks and actors: {@code world}, {@code rank} and {@code actor}. */
package io.rankmesh.cli.world;
