package io.rankmesh.chaos.lab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the nodes of a run.
 *
 * @param silence the value of {@code mesh.tolerated-silence}
 * @param file a configuration file for all nodes but the client
 */
public record NodeSettings(Duration silence, Optional<Path> file) {}
