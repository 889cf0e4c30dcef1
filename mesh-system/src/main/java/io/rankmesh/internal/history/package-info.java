/**
 * The history of a world: its timeline, its resource usage over time, and the outliers in it. Plain
 * Java without Akka. Times of type {@code long} are milliseconds that never decrease.
 */
@InternalApi
package io.rankmesh.internal.history;

import akka.annotation.InternalApi;
