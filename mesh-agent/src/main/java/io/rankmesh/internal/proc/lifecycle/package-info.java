/**
 * Starts, guards and stops the user actors of a proc, and provides the threads on which they run.
 */
@InternalApi
package io.rankmesh.internal.proc.lifecycle;

import akka.annotation.InternalApi;
