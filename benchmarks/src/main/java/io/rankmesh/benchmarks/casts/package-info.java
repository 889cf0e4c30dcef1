/**
 * Benchmarks of a message to many actors on a few nodes, and of their replies. They compare a cast
 * with a loop of {@code tell} calls and with a topic of Akka's distributed publish-subscribe.
 */
package io.rankmesh.benchmarks.casts;
