/** Reads what the actors of this JVM are doing, without their cooperation. */
@InternalApi
package io.rankmesh.internal.proc.inspection;

import akka.annotation.InternalApi;
