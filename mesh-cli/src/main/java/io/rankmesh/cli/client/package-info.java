/**
 * What all commands for a running mesh share: the connection, and the printing of results, progress
 * and rank output. Contains no concrete command.
 */
@InternalApi
package io.rankmesh.cli.client;

import akka.annotation.InternalApi;
