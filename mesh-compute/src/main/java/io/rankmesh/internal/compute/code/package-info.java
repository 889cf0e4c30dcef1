/**
 * How a function reaches a rank, and what it finds there: its classes, and the state of the rank.
 */
package io.rankmesh.internal.compute.code;
