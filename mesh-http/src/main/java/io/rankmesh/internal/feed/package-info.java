/**
 * Reads of the mesh's state that many clients share, so that their number does not determine the
 * load on the control plane. Used by routes, views and metrics; knows neither HTTP nor Micrometer.
 */
@InternalApi
package io.rankmesh.internal.feed;

import akka.annotation.InternalApi;
