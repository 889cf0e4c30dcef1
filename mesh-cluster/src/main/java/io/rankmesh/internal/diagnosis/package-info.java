/** The client side of diagnosis: inspects procs and hosts. */
@InternalApi
package io.rankmesh.internal.diagnosis;

import akka.annotation.InternalApi;
