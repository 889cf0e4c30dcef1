/**
 * What a host passes to a child process: its command line, its environment variables and its
 * configuration file. The child reads them with the same classes. This package does not depend on
 * Akka.
 */
@InternalApi
package io.rankmesh.internal.subprocess.environment;

import akka.annotation.InternalApi;
