/**
 * Restarts, moves and drains under traffic. The traffic and its actors record facts, which the
 * checker of the chaos test evaluates.
 */
package io.rankmesh.it.operations;
