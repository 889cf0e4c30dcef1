/** What {@code mesh-compute} registers with the other modules. Its parts are in the subpackages. */
@InternalApi
package io.rankmesh.internal.compute;

import akka.annotation.InternalApi;
