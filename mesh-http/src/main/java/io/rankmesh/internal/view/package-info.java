/**
 * The state of a mesh as records, from which the commands, the HTTP API and the page take all that
 * they show. {@link io.rankmesh.internal.view.JsonWriter} writes them for programs, and {@link
 * io.rankmesh.internal.view.TextRenderer} for people. Components with {@code @JsonIgnore} serve
 * only the text. Knows nothing of HTTP.
 */
@InternalApi
package io.rankmesh.internal.view;

import akka.annotation.InternalApi;
