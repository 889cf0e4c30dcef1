/**
 * Commands that run, secure and stop nodes: {@code system}, {@code host}, {@code tls}, {@code down}
 * and {@code shutdown}.
 */
package io.rankmesh.cli.node;
