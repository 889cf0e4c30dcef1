/**
 * Locates the classes of a user's application in jars, directories, and Maven and Gradle projects.
 * Knows nothing of commands.
 */
package io.rankmesh.cli.application;
