/**
 * Commands that run, secure and stop nodes: {@code system}, {@code host}, {@code tls}, {@code down}
 * and {@code shutdown}.
 */
@InternalApi
package io.rankmesh.cli.node;

import akka.annotation.InternalApi;
