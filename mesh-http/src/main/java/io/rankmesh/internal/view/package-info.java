/**
 * The state of a mesh as records, from which the commands, the HTTP API and the page take all that
 * they show. {@link io.rankmesh.internal.view.JsonWriter} writes them for programs, and {@link
 * io.rankmesh.internal.view.TextRenderer} for people. Components with {@code @JsonIgnore} serve
 * only the text. Knows nothing of HTTP.
 *
 * <p>The text of the commands is rendered here, not in mesh-cli, because the records and the text
 * share their wording and units: the web page shows the same phrases as the commands.
 */
@InternalApi
package io.rankmesh.internal.view;

import akka.annotation.InternalApi;
