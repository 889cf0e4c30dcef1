/**
 * The output of child processes: reads it line by line, keeps the latest lines for clients, and
 * forwards it to a sink. Memory is bounded, and a blocked sink delays a child only for a limited
 * time. This package does not start processes and does not depend on Akka.
 */
package io.rankmesh.internal.process.output;
