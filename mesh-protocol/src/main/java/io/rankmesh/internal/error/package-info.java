/** Reads the exceptions of futures and libraries. */
package io.rankmesh.internal.error;
