package io.rankmesh.compute;

/**
 * The progress of a {@link Compute#map}, in items.
 *
 * @param completed items that have a result, including the failed ones
 */
public record TaskProgress(int completed, int failed, int total) {}
