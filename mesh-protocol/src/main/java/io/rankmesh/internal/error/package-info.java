/** Reads the exceptions of futures and libraries. */
@InternalApi
package io.rankmesh.internal.error;

import akka.annotation.InternalApi;
