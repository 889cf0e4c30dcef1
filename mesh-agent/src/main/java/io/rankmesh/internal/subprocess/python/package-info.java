/** Reads the stacks of Python programs through py-spy, if it is installed. Uses no Akka. */
@InternalApi
package io.rankmesh.internal.subprocess.python;

import akka.annotation.InternalApi;
