/**
 * Requests to many actors or agents. {@link io.rankmesh.internal.ask.GatherActor} sends a request
 * and waits, {@link io.rankmesh.internal.ask.GatherState} tracks who has answered, an {@link
 * io.rankmesh.internal.ask.ReplySink} processes the answers, and {@link
 * io.rankmesh.internal.ask.FailureDiagnosis} finds out why members have failed.
 */
package io.rankmesh.internal.ask;
