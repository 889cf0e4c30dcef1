/**
 * Reads the mesh's sections of the configuration into typed settings. Errors contain the path of
 * the setting.
 *
 * <p>Each kind of value has one parser here, which options and variables share with settings.
 *
 * <p>Each module has its own settings records and shares this reader. {@code MeshProps} selects the
 * mailbox and the dispatchers that these sections define.
 */
@InternalApi
package io.rankmesh.internal.settings;

import akka.annotation.InternalApi;
