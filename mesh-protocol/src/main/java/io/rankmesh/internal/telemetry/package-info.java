/**
 * What the path of a message reports to the application's tracing and metrics. It costs almost
 * nothing unless the application uses them. Only {@code OpenTelemetryTrace} may use OpenTelemetry,
 * which is an optional dependency.
 */
@InternalApi
package io.rankmesh.internal.telemetry;

import akka.annotation.InternalApi;
