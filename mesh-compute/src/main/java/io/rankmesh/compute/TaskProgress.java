package io.rankmesh.compute;

import java.util.OptionalLong;

/**
 * The progress of a {@link Compute#map}, in items.
 *
 * @param completed items that have a result, including failed items and results read from a
 *     checkpoint
 * @param total empty until the end, unless the input is a stream of known size
 */
public record TaskProgress(long completed, long failed, OptionalLong total) {}
