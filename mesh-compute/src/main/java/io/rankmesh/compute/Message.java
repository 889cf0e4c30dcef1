package io.rankmesh.compute;

/**
 * A value that was received from any rank.
 *
 * @param source index of the sender in the communicator
 */
public record Message<T>(int source, T value) {}
