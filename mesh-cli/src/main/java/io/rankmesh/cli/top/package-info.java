/** The full-screen command {@code mesh top}. Only this package uses JLine. */
@InternalApi
package io.rankmesh.cli.top;

import akka.annotation.InternalApi;
