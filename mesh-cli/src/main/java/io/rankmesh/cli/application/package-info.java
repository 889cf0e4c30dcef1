/**
 * Locates the classes of a user's application in jars, directories and Maven projects. Knows
 * nothing of commands.
 */
package io.rankmesh.cli.application;
