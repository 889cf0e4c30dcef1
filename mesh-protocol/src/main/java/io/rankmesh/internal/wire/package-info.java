/**
 * Serialization: the mesh's own Jackson CBOR serializer, packed arrays, and the payload codec.
 *
 * <p>The serializer is named {@code mesh-cbor} and configured in this module's reference.conf. It
 * does not affect other serializers of the application.
 */
@InternalApi
package io.rankmesh.internal.wire;

import akka.annotation.InternalApi;
