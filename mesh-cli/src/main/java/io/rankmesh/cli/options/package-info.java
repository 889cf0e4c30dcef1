/** Options and argument converters that several commands share. Contains no command. */
@InternalApi
package io.rankmesh.cli.options;

import akka.annotation.InternalApi;
