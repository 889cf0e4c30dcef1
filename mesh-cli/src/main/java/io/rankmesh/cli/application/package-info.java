/**
 * Locates the classes of a user's application in jars, directories, source files, and Maven and
 * Gradle projects. Knows nothing of commands.
 */
@InternalApi
package io.rankmesh.cli.application;

import akka.annotation.InternalApi;
